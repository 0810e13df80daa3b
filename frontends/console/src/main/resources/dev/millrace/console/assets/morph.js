// Changes an element in place, so that the focus, a selection and open <details> stay.

/**
 * @param {Node} one
 * @param {Node} other
 */
function alike(one, other) {
  return one.nodeName === other.nodeName && idOf(one) === idOf(other);
}

/** @param {Node} node */
function idOf(node) {
  return node instanceof Element ? node.id : "";
}

/**
 * @param {Element} element
 * @param {Element} model
 */
function copyAttributes(element, model) {
  for (const name of new Set([...element.getAttributeNames(), ...model.getAttributeNames()])) {
    const value = model.getAttribute(name);
    if (name === "open" || value === element.getAttribute(name)) {
      continue;
    }
    if (value === null) {
      element.removeAttribute(name);
    } else {
      element.setAttribute(name, value);
    }
  }
}

/**
 * Makes a node equal to a model. A child is matched by its id, or else by its order among its like.
 * An element with data-keep is drawn by a script, and is left alone.
 * A model with data-unchanged leaves its node as it is.
 * @param {Node} node
 * @param {Node} model loses the children that are new
 */
export function morph(node, model) {
  if (node.isEqualNode(model) || (model instanceof HTMLElement && "unchanged" in model.dataset) || (node instanceof Element && node.hasAttribute("data-keep"))) {
    return;
  }
  if (!(node instanceof Element && model instanceof Element)) {
    node.nodeValue = model.nodeValue;
    return;
  }
  copyAttributes(node, model);
  const unused = [...node.childNodes];
  const children = [...model.childNodes].map((wanted) => {
    const index = unused.findIndex((child) => alike(child, wanted));
    const [child] = index < 0 ? [] : unused.splice(index, 1);
    if (child) {
      morph(child, wanted);
    }
    return child ?? wanted;
  });
  unused.forEach((child) => child.remove());
  // An element that moves loses the focus, so the others move around the one that has it.
  const focused = children.find((child) => child.contains(document.activeElement));
  let next = node.firstChild;
  for (const child of children) {
    if (child === next || child === focused) {
      next = child.nextSibling;
    } else {
      node.insertBefore(child, next);
    }
  }
}
