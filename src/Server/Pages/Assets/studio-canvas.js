// Opens each drawing whole, selects the step that the address names, and links a step to the child workflow that it runs.
import { graphBindings } from '/studio/_content/Elsa.Studio.Workflows.Designer/designer.entry.js';
import { childOf, nameInnerSteps, openOnDoubleClick } from '/assets/studio-children.js';

const main = document.querySelector('main.studio');

// Below this scale, names cannot be read. A larger drawing opens at its top left corner.
const smallestScale = 0.6;

// In the drawing's units: the distance between a connection and the steps that it passes.
const clearance = 22;

const nextFrame = () => new Promise(requestAnimationFrame);

// With the connections and the names of outcomes.
const areaOf = graph => {
  const { x, y, width, height } = graph.view.stage.getBBox();
  return { x: x - 12, y: y - 12, width: width + 24, height: height + 24 };
};

// The canvas continues below the pane that shows it.
const visibleSize = ({ container }) => {
  const canvas = container.getBoundingClientRect();
  const pane = container.closest('.rz-splitter-pane').getBoundingClientRect();
  return { width: canvas.width, height: Math.min(canvas.bottom, pane.bottom) - canvas.top };
};

// Studio draws a few steps at a time.
const untilDrawn = async graph => {
  for (let before, still = 0; still < 2;) {
    await nextFrame();
    if (!graph.container.isConnected)
      return;
    const isDrawn = graph.container.querySelectorAll('.x6-node .activity-label').length >= graph.getNodes().length;
    const area = isDrawn && JSON.stringify([areaOf(graph), visibleSize(graph)]);
    still = area && area === before ? still + 1 : 0;
    before = area;
  }
};

const fit = graph => {
  for (const edge of graph.getEdges())
    graph.findViewByCell(edge)?.update();
  const area = areaOf(graph);
  const { width, height } = visibleSize(graph);
  const scale = Math.max(smallestScale, Math.min(1, width / area.width, height / area.height));
  const left = Math.max(0, (width - scale * area.width) / 2);
  const top = Math.max(0, (height - scale * area.height) / 2);
  graph.scale(scale, scale);
  graph.translate(left - scale * area.x, top - scale * area.y);
  const selected = graph.getCellsBBox(graph.getSelectedCells());
  const { right, bottom, center } = selected ? graph.localToGraph(selected) : {};
  if (right > width || bottom > height)
    graph.translateBy(width / 2 - center.x, height / 2 - center.y);
};

// Ways from the right of one step to the left of another, the simplest first. A lane runs above or below the target's row.
const waysBetween = (from, to, boxes) => {
  const exit = from.x + clearance;
  const entry = to.x - clearance;
  const row = boxes.filter(box => box.top <= to.y && to.y <= box.bottom);
  const above = Math.min(to.y, ...row.map(box => box.top)) - clearance;
  const below = Math.max(to.y, ...row.map(box => box.bottom)) + clearance;
  const outside = Math.max(exit, ...boxes.map(box => box.right + clearance));
  const elbow = x => [{ x, y: from.y }, { x, y: to.y }];
  const detour = (x, lane) => [{ x, y: from.y }, { x, y: lane }, { x: entry, y: lane }, { x: entry, y: to.y }];
  const detours = [detour(exit, from.y > below ? below : above), detour(outside, above)];
  if (entry < exit)
    return detours;
  return [Math.abs(from.y - to.y) < 2 ? [] : elbow(entry), elbow(exit), ...detours];
};

const crosses = (points, box) => points.slice(1).some((end, index) => {
  const start = points[index];
  return Math.max(start.x, end.x) > box.left + 2 && Math.min(start.x, end.x) < box.right - 2
    && Math.max(start.y, end.y) > box.top - 4 && Math.min(start.y, end.y) < box.bottom + 4;
});

// Studio's router draws loops between close steps. It still routes connections with vertices, and those without a free way.
const route = graph => {
  const { connecting } = graph.options;
  const ofStudio = connecting.router;
  const router = (vertices, _, view) => {
    const [from, to] = [view.sourceAnchor, view.targetAnchor];
    const boxes = graph.getNodes().map(node => node.getBBox());
    const isFree = way => !boxes.some(box => crosses([from, ...way, to], box));
    const way = vertices.length === 0 && waysBetween(from, to, boxes).find(isFree);
    if (way)
      return way;
    connecting.router = ofStudio;
    const points = view.findRoutePoints(vertices);
    connecting.router = router;
    return points;
  };
  connecting.router = router;
};

// A step in the body of a loop is not on this canvas, so its loop is selected.
const contains = (value, id) =>
  value !== null && typeof value === 'object' && ((value.id === id && 'type' in value) || Object.values(value).some(part => contains(part, id)));

const selectNamedStep = graph => {
  const id = new URLSearchParams(location.search).get('activity');
  const node = id && (graph.getCellById(id) ?? graph.getNodes().find(candidate => contains(candidate.getData(), id)));
  if (node)
    graph.resetSelection(node);
};

const offerChild = graph => {
  main.querySelector('.child-link')?.remove();
  const selected = graph.getSelectedCells();
  const child = selected.length === 1 && childOf(selected[0].getData());
  if (!child || !main.querySelector('elsa-workflow-definition-editor'))
    return;
  const href = `workflows/definitions/${encodeURIComponent(child)}/edit`;
  const link = Object.assign(document.createElement('a'), { className: 'child-link', href, textContent: `Open ${child}` });
  graph.container.closest('.rz-splitter-pane').querySelector('.mud-toolbar > .flex-grow-1')?.append(link);
};

const place = async graph => {
  delete main.dataset.placed;
  await untilDrawn(graph);
  if (!graph.container.isConnected || graph.getNodes().length === 0)
    return;
  selectNamedStep(graph);
  fit(graph);
  main.dataset.placed = '';
};

// Studio gives the workflow's properties a third of the width.
const widen = container => {
  const pane = container.closest('.pane-left');
  if (pane?.style.flexBasis !== '65%')
    return;
  pane.style.flexBasis = '76%';
  pane.parentElement.lastElementChild.style.flexBasis = '24%';
};

// Steps get their sizes after they are drawn, and the window may change. The view follows until the user has touched it.
const keepFitted = graph => {
  let isDue = false;
  let isTouched = false;
  const refit = async () => {
    if (isDue)
      return;
    isDue = true;
    await untilDrawn(graph);
    isDue = false;
    if (!isTouched && graph.container.isConnected && graph.getNodes().length > 0)
      fit(graph);
  };
  // A busy browser draws a step's new size many frames after the model has it, so the drawing itself is observed.
  const observer = new ResizeObserver(refit);
  observer.observe(graph.view.stage);
  observer.observe(graph.container);
  const stop = () => {
    isTouched = true;
    observer.disconnect();
  };
  for (const touch of ['pointerdown', 'wheel', 'drop'])
    graph.container.parentElement.addEventListener(touch, stop, { capture: true, once: true });
};

// In the drawing's units: the distance between the ports of a step.
const portSpacing = 18;
const ruler = Object.assign(document.createElement('canvas').getContext('2d'), { font: '12px Roboto, sans-serif' });

// Studio sizes a step without its outcomes, and keeps that size when it gets a body. Growing it is no edit, so it is neither saved nor undone.
const makeRoom = (binding, node) => {
  const drawn = binding.graph.findViewByCell(node)?.container;
  const card = drawn?.querySelector('.elsa-activity');
  const outcomes = node.getPortsByGroup('out').map(port => port.attrs?.text?.text ?? port.id);
  const hasNames = card && drawn.toggleAttribute('data-outcomes', outcomes.length > 1);
  if (!hasNames && !card?.querySelector('.embedded-port, .inner-steps'))
    return;
  drawn.style.setProperty('--outcomes', `${Math.max(0, ...outcomes.map(name => ruler.measureText(name).width)) + 18}px`);
  Object.assign(card.style, { width: 'max-content', height: 'max-content' });
  const size = node.size();
  const width = Math.max(size.width, card.offsetWidth + 1);
  const height = Math.max(size.height, card.offsetHeight, outcomes.length * portSpacing);
  Object.assign(card.style, { width: '', height: '' });
  if (width === size.width && height === size.height)
    return;
  binding.suppressGraphUpdated = (binding.suppressGraphUpdated ?? 0) + 1;
  binding.graph.disableHistory();
  node.size(width, height);
  binding.graph.enableHistory();
  binding.suppressGraphUpdated--;
};

const keepRoom = binding => {
  const { graph } = binding;
  let frame;
  const update = () => frame ??= requestAnimationFrame(() => {
    for (const node of graph.container.isConnected ? graph.getNodes() : [])
      makeRoom(binding, node);
    frame = null;
  });
  new MutationObserver(update).observe(graph.view.stage, { childList: true, subtree: true });
  graph.on('node:change:size', update);
  update();
};

// Connections, their tools and the frames of selected steps lie over the ports.
const preferPorts = ({ container }) => container.addEventListener('mousedown', event => {
  const port = document.elementsFromPoint(event.clientX, event.clientY).find(hit => hit.closest('[port-group="out"]'));
  if (!port || port === event.target)
    return;
  event.stopImmediatePropagation();
  event.preventDefault();
  port.dispatchEvent(new MouseEvent(event.type, event));
}, { capture: true });

// The names of a workflow's steps by their ids, for each editor. Its first canvas has all steps.
const knownNames = new WeakMap();
const noteNames = (names, value) => {
  if (value === null || typeof value !== 'object')
    return;
  if (value.id && value.type)
    names.set(value.id, value.name);
  Object.values(value).forEach(part => noteNames(names, part));
};

// The palette's name, with the number of the step's name from the second one on.
const readableName = ({ type, name }) => {
  const number = /\d*$/.exec(name)[0];
  const shown = main.stepTypes?.get(type)?.displayName;
  return shown && number > 1 ? `${shown} ${number}` : shown;
};

// Studio numbers new steps within their canvas, so a body and its clean-up would each have a RunCommand1.
const numberAcrossBodies = graph => {
  const editor = graph.container.closest('elsa-workflow-definition-editor');
  if (!editor)
    return;
  const names = knownNames.get(editor) ?? new Map();
  knownNames.set(editor, names);
  const note = () => graph.getNodes().forEach(node => noteNames(names, node.getData()));
  note();
  graph.model.on('reseted', note);
  graph.on('node:removed', ({ node }) => names.delete(node.id));
  const add = graph.addNode.bind(graph);
  graph.addNode = (added, options) => {
    const proposed = added.data.name;
    const taken = new Set(names.values());
    let name = proposed;
    for (let number = 1; taken.has(name); number++)
      name = proposed.replace(/\d*$/, number);
    names.set(added.id, added.data.name = name);
    const displayText = added.data.metadata?.displayText || readableName(added.data);
    added.data.metadata = { ...added.data.metadata, displayText };
    // The pane still has the proposed name and no display text, and writes them back with each edit.
    const node = add(added, options);
    const setData = node.setData.bind(node);
    node.setData = (data, how) => {
      const metadata = { ...data.metadata, displayText: data.metadata?.displayText || displayText };
      return setData(data.name === proposed ? { ...data, name, metadata } : data, how);
    };
    return node;
  };
};

// Studio lets only the first trigger start the workflow. A further new one starts it too while no line leads to it, until the user sets its switch.
const startWithNewTriggers = ({ graph, interop }) => {
  const editor = graph.container.closest('elsa-workflow-definition-editor');
  if (!editor)
    return;
  const followed = new Set();
  const follow = node => {
    const data = node?.getData();
    const starts = followed.has(node?.id) && !graph.getIncomingEdges(node);
    if (!followed.has(node?.id) || starts === !!data.customProperties?.canStartWorkflow)
      return false;
    data.customProperties = { ...data.customProperties, canStartWorkflow: starts };
    return true;
  };
  // Studio draws a step from its own copy, which learns of the switch only with the next edit in the pane.
  const drawn = new Set();
  const tint = () => {
    for (const node of graph.getNodes().filter(node => drawn.has(node.id))) {
      const card = graph.findViewByCell(node)?.container.querySelector('.elsa-activity');
      card?.classList.toggle('is-starting-point', !!node.getData().customProperties?.canStartWorkflow);
    }
  };
  new MutationObserver(tint).observe(graph.view.stage, { childList: true, subtree: true });
  const followAll = () => {
    for (const node of graph.getNodes().filter(follow).filter(node => graph.isSelected(node)))
      interop.raiseActivitySelected(node.getData());
    tint();
  };
  graph.on('node:added', ({ node }) => {
    const { type, customProperties } = node.getData();
    const isInBody = editor.querySelector('.mud-breadcrumbs a');
    if (main.stepTypes?.get(type)?.kind === 'Trigger' && !customProperties?.canStartWorkflow && !isInBody) {
      followed.add(node.id);
      drawn.add(node.id);
    }
    follow(node);
  });
  // The pane may still have the earlier value, and writes it back with each edit.
  graph.on('node:change:data', ({ node }) => follow(node));
  graph.on('node:change:data', tint);
  graph.on('edge:connected', followAll);
  graph.on('edge:removed', followAll);
  editor.addEventListener('click', ({ target }) => {
    if (target.closest('label')?.textContent.includes('Trigger workflow'))
      graph.getSelectedCells().forEach(cell => followed.delete(cell.id));
  }, { capture: true });
};

// The pane of a selected step is higher. A drawing that was whole stays whole; another one moves up as far as the step needs.
const keepAbovePane = graph => {
  const pane = graph.container.closest('.rz-splitter-pane');
  let tallest = 0;
  new ResizeObserver(() => {
    tallest = Math.max(tallest, pane.offsetHeight);
    const selected = graph.container.isConnected && graph.getCellsBBox(graph.getSelectedCells());
    if (!selected)
      return;
    const { height } = visibleSize(graph);
    const drawing = graph.localToGraph(areaOf(graph));
    const wasWhole = drawing.height <= height + tallest - pane.offsetHeight + 1;
    if (wasWhole && drawing.height > height)
      return fit(graph);
    const hiddenPart = Math.min(drawing.bottom - height, drawing.top);
    const hiddenStep = graph.localToGraph(selected).bottom + 12 - height;
    graph.translateBy(0, -Math.max(0, hiddenPart, hiddenStep));
  }).observe(pane);
};

const stepsOf = cells => cells.filter(cell => cell.isNode()).map(cell => cell.id).sort().join();

const adopt = graph => {
  widen(graph.container);
  route(graph);
  keepFitted(graph);
  preferPorts(graph);
  numberAcrossBodies(graph);
  keepAbovePane(graph);
  nameInnerSteps(graph);
  openOnDoubleClick(graph, graph.container.closest('elsa-workflow-definition-editor') ? 'workflow-asked' : 'child-run-asked');
  graph.on('node:mouseenter', ({ node, view }) => view.container.querySelector('div')?.setAttribute('title', node.getData().metadata?.description ?? ''));
  // Studio leaves the button that deletes a connection beside its port after a drag.
  graph.on('node:mouseenter', () => graph.getEdges().forEach(edge => edge.removeTools()));
  graph.on('node:selected', ({ node }) => dispatchEvent(new CustomEvent('step-selected', { detail: () => (graph.getCellById(node.id) ?? node).getData() })));
  graph.on('selection:changed', () => offerChild(graph));
  // Studio loads a drawing again after some edits. The view moves only if it loads other steps, as for the body of a loop.
  graph.model.on('reseted', ({ previous, current }) => {
    if (stepsOf(previous) !== stepsOf(current))
      place(graph);
  });
  place(graph);
};

const announceEdits = ({ graph, interop }) => {
  const raise = interop.raiseGraphUpdated.bind(interop);
  interop.raiseGraphUpdated = () => {
    const taken = raise();
    dispatchEvent(new CustomEvent('drawing-edited', { detail: { taken, repeat: () => graph.container.isConnected && raise() } }));
    return taken;
  };
};

const selectAfterSave = ({ graph, interop }) => {
  const raise = interop.raiseActivitySelected.bind(interop);
  interop.raiseActivitySelected = activity => {
    const node = graph.getCellById(activity.id);
    // Studio may have loaded the drawing again meanwhile, as it does when a body opens.
    const select = () => {
      const shown = Object.values(graphBindings).find(one => one.graph.container.isConnected)?.graph;
      const current = shown?.getCellById(activity.id);
      if (current === node && graph.isSelected(node))
        raise(node.getData());
      else if (current && current !== node && shown.isSelectionEmpty())
        shown.select(current);
    };
    return node ? dispatchEvent(new CustomEvent('selection-asked', { detail: select })) : raise(activity);
  };
};

// Each body gets a new canvas. The pane would keep the inputs of a step that is no longer shown.
const opened = new WeakSet();
const clearPane = ({ graph, interop }) => {
  const editor = graph.container.closest('elsa-workflow-definition-editor');
  if (opened.has(editor))
    interop.raiseCanvasSelected();
  else if (editor)
    opened.add(editor);
};

// For the list of outputs: the steps from which a line leads to the selected one.
main.earlierSteps = () => {
  const graph = Object.values(graphBindings).find(one => one.graph.container.isConnected)?.graph;
  const [node] = graph?.getSelectedCells() ?? [];
  return node?.isNode() ? graph.getPredecessors(node, { breadthFirst: true }).map(step => step.getData()) : [];
};

const adopted = new WeakSet();
const adoptNew = () => {
  for (const binding of Object.values(graphBindings)) {
    const { graph } = binding;
    if (!adopted.has(graph) && graph.container.isConnected) {
      adopted.add(graph);
      if (binding.mode !== 'sequence')
        keepRoom(binding);
      adopt(graph);
      clearPane(binding);
      if (graph.container.closest('elsa-workflow-definition-editor'))
        selectAfterSave(binding);
      startWithNewTriggers(binding);
      announceEdits(binding);
    }
  }
};
new MutationObserver(adoptNew).observe(main, { childList: true, subtree: true });
adoptNew();
