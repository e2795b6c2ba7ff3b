// Finds faults in the layout: a page that is wider than its window, texts that their container cuts off, and
// texts that overlap. With `lenient`, the labels of events may be cut off, because some tests use texts of 10
// kB.
(lenient) => {
  const wrong = [];
  const width = document.documentElement.clientWidth;
  if (document.documentElement.scrollWidth > width + 1) wrong.push(`the page is ${document.documentElement.scrollWidth} wide`);
  const name = (node) => `"${node.data.trim().slice(0, 40)}" in ${node.parentElement.className || node.parentElement.tagName}`;
  const boxes = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const element = node.parentElement;
    if (!node.data.trim() || element.closest('.sr, .brand, script, style, noscript, option')) continue;
    if (!element.checkVisibility({ checkOpacity: true, checkVisibilityCSS: true })) continue;
    // Messages pass each other while they move.
    if (element.closest('.packet')?.getAnimations().length > 0) continue;
    const isShortened = lenient && element.closest('.event-label, .changes');
    const range = document.createRange();
    range.selectNodeContents(node);
    for (const box of range.getClientRects()) {
      if (box.width < 1 || box.height < 1) continue;
      const [x, y] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
      let isSeen = x >= 0 && x <= width && y >= 0 && y <= innerHeight;
      let canScroll = false;
      for (let around = element; around && around !== document.body; around = around.parentElement) {
        const style = getComputedStyle(around);
        if (style.overflowX === 'visible' && style.overflowY === 'visible') continue;
        const frame = around.getBoundingClientRect();
        if (x < frame.left || x > frame.right || y < frame.top || y > frame.bottom) isSeen = false;
        const scrollsX = /auto|scroll/.test(style.overflowX) && around.scrollWidth > around.clientWidth;
        const scrollsY = /auto|scroll/.test(style.overflowY);
        if (!canScroll && !scrollsX && (box.left < frame.left - 1 || box.right > frame.right + 1) && !around.closest('svg.bars, svg.axis')) wrong.push(`cut off sideways: ${name(node)} by ${around.className.baseVal ?? around.className}`);
        if (!canScroll && !scrollsY && !isShortened && (box.top < frame.top - 2 || box.bottom > frame.bottom + 2) && !around.closest('svg')) wrong.push(`cut off in height: ${name(node)} by ${around.className.baseVal ?? around.className}`);
        if (scrollsX || scrollsY) canScroll = true;
      }
      const front = document.elementFromPoint(Math.max(0, Math.min(width - 1, x)), Math.max(0, Math.min(innerHeight - 1, y)));
      const cover = front?.closest('.lanes, .history-head, dialog, .menu-list');
      if (cover && !cover.contains(element)) isSeen = false;
      if (isSeen && !isShortened) boxes.push({ node, box });
    }
  }
  for (let one = 0; one < boxes.length; one += 1) {
    for (let other = one + 1; other < boxes.length; other += 1) {
      const [a, b] = [boxes[one].box, boxes[other].box];
      if (boxes[one].node === boxes[other].node) continue;
      const over = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      const under = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
      if (over > 2 && under > 3) wrong.push(`over each other: ${name(boxes[one].node)} and ${name(boxes[other].node)}`);
    }
  }
  return { wrong: [...new Set(wrong)].slice(0, 20), texts: boxes.length };
}
