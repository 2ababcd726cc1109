// The box of a step that calls a workflow names the steps inside, and a double click opens that workflow, or its run.

const main = document.querySelector('main.studio');

export const childOf = activity => {
  const expression = (activity?.workflowDefinitionId ?? activity?.body?.workflowDefinitionId)?.expression;
  return expression?.type === 'Literal' ? expression.value : null;
};

// In the drawing's units: the widest box, the room for connections beside it, and its icon and margins.
const widestBox = 300;
const gap = 60;
const frame = 72;

const ruler = Object.assign(document.createElement('canvas').getContext('2d'), { font: '11px Roboto, sans-serif' });

const fetchNames = child => fetch(`/elsa/api/workflow-definitions/${encodeURIComponent(child)}/inner-steps`)
  .then(answer => answer.ok ? answer.json() : { items: [] })
  .then(({ items }) => items, () => []);

// As many whole names as fit into two lines, and the number of the others.
const linesOf = (names, width) => {
  const fits = line => ruler.measureText(line).width <= width;
  for (let count = names.length; count > 1; count--) {
    const rest = count < names.length ? ` +${names.length - count}` : '';
    const words = names.slice(0, count).map((name, index) => index < count - 1 ? `${name},` : name + rest);
    const split = words.findLastIndex((_, index) => fits(words.slice(0, index + 1).join(' '))) + 1;
    const lines = [words.slice(0, split).join(' '), words.slice(split).join(' ')];
    if (lines.every(fits))
      return lines.filter(Boolean);
  }
  return names.length > 1 ? [names[0], `+${names.length - 1}`] : names;
};

// A box may grow to the right, until it comes near the next one in its row.
const roomOf = (graph, node) => {
  const box = node.getBBox();
  const isBeside = other => other.left > box.left && other.top < box.bottom && box.top < other.bottom;
  const neighbours = graph.getNodes().map(other => other.getBBox()).filter(isBeside);
  return Math.max(box.width, Math.min(widestBox, ...neighbours.map(other => other.left - gap - box.left)));
};

// Studio draws a step again after each edit, without these lines.
export const nameInnerSteps = graph => {
  const known = new Map();
  const write = async node => {
    const child = childOf(node.getData());
    if (child && !known.has(child))
      known.set(child, fetchNames(child));
    const names = await known.get(child) ?? [];
    const drawn = graph.findViewByCell(node)?.container;
    const old = drawn?.querySelector('.inner-steps');
    if (old?.title === names.join('\n') || !drawn)
      return;
    old?.remove();
    if (names.length === 0)
      return;
    const outcomes = drawn.hasAttribute('data-outcomes') ? parseFloat(drawn.style.getPropertyValue('--outcomes')) : 0;
    const textContent = linesOf(names, Math.max(120, roomOf(graph, node) - frame - outcomes)).join('\n');
    const inner = Object.assign(document.createElement('div'), { className: 'inner-steps', title: names.join('\n'), textContent });
    drawn.querySelector('.activity-content')?.append(inner);
  };
  let due;
  const update = () => due ??= requestAnimationFrame(() => {
    due = null;
    graph.getNodes().forEach(write);
  });
  new MutationObserver(update).observe(graph.view.stage, { childList: true, subtree: true });
  update();
};

// The first click selects the step, which opens its pane and moves the drawing. So the second click may hit something else.
export const openOnDoubleClick = (graph, request) => {
  let child;
  const open = event => {
    if (!graph.container.isConnected)
      return main.removeEventListener('mousedown', open, { capture: true });
    if (event.detail === 1) {
      const cell = event.target.closest('.embedded-port') ? null : event.target.closest('.x6-node')?.dataset.cellId;
      child = cell && childOf(graph.getCellById(cell)?.getData());
    } else if (event.detail === 2 && child) {
      event.stopImmediatePropagation();
      dispatchEvent(new CustomEvent(request, { detail: child }));
    }
  };
  main.addEventListener('mousedown', open, { capture: true });
};
