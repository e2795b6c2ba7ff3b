// Returns what a visitor cannot see of the elements that CSS selectors find: a selector without any element, and each
// element that is hidden, outside of the window, or scrolled out of its container.
(selectors) => selectors.flatMap((selector) => {
  const isInside = (box, frame) => box.left >= frame.left - 1 && box.right <= frame.right + 1 && box.top >= frame.top - 1 && box.bottom <= frame.bottom + 1;
  const isSeen = (element) => {
    const box = element.getBoundingClientRect();
    for (let around = element.parentElement; around; around = around.parentElement) {
      if (getComputedStyle(around).overflow !== 'visible' && !isInside(box, around.getBoundingClientRect())) return false;
    }
    return element.checkVisibility({ visibilityProperty: true }) && isInside(box, new DOMRect(0, 0, innerWidth, innerHeight));
  };
  const all = [...document.querySelectorAll(selector)];
  if (all.length === 0) return [`there is no ${selector}`];
  return all.filter((element) => !isSeen(element)).map((element) => `${selector}: ${element.textContent.trim().slice(0, 40)}`);
})
