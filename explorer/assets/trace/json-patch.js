// Applies JSON patches (RFC 6902, only add, remove and replace) without modifying the original value.
// Unchanged parts stay the same objects, so two states can be compared quickly.

/** Returns the value after applying the patch. */
export function applyPatch(value, patch) {
  return patch.reduce((before, operation) => edit(before, tokens(operation.path), 0, operation), value);
}

function tokens(pointer) {
  return pointer.split('/').slice(1).map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}

function edit(node, path, at, operation) {
  if (at === path.length) return operation.value;
  if (node === null || typeof node !== 'object') {
    throw new Error(`the patch changes ${operation.path}, which does not exist`);
  }
  const isLast = at === path.length - 1;
  return Array.isArray(node)
    ? editArray(node, path, at, isLast, operation)
    : editObject(node, path, at, isLast, operation);
}

function editArray(node, path, at, isLast, operation) {
  const copy = node.slice();
  const index = path[at] === '-' ? node.length : Number(path[at]);
  if (isLast && operation.op === 'add') copy.splice(index, 0, operation.value);
  else if (isLast && operation.op === 'remove') copy.splice(index, 1);
  else copy[index] = edit(node[index], path, at + 1, operation);
  return copy;
}

function editObject(node, path, at, isLast, operation) {
  const copy = { ...node };
  if (isLast && operation.op === 'remove') delete copy[path[at]];
  else copy[path[at]] = edit(node[path[at]], path, at + 1, operation);
  return copy;
}
