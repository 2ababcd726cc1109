// @ts-check
// Arranges what Studio draws around the canvas: the palette, the icons of steps, the toolbar and the result of a test.

/** @typedef {{ displayName: string, customProperties: { Subject?: string, Place?: number } }} StepType */

const main = /** @type {HTMLElement & { stepTypes?: Map<string, StepType> }} */ (document.querySelector('main.studio'));
const editor = 'elsa-workflow-definition-editor';

const check = 'M3 13l3-3 4 4 8-9 3 3-11 12z';
const cross = 'M9 3h6v6h6v6h-6v6H9v-6H3V9h6z';
const envelope = 'M3 5h18l-9 7zm0 2.5l9 7 9-7V19H3z';
const arrow = 'M12 3l8 8h-5v6H9v-6H4zM6 19h12v2H6z';

/**
 * By the subject of a step. The others keep Studio's cube.
 * @type {Record<string, string>}
 */
const icons = {
  Actions: 'M7 4l13 8-13 8z',
  Approvals: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 20a8 6 0 0 1 16 0z',
  Certificates: 'M7 7a5 5 0 1 0 4.6 7H15v3h4v-3h3v-4H11.6A5 5 0 0 0 7 7zm0 3a2 2 0 1 1 0 4 2 2 0 0 1 0-4z',
  Cloud: 'M7 19a5 5 0 0 1-.6-10 6 6 0 0 1 11.5 1 4.5 4.5 0 0 1-.4 9z',
  Clusters: 'M9 3h6v6H9zM3 15h6v6H3zm12 0h6v6h-6zM11 9h2v2h6v4h-2v-2H7v2H5v-4h6z',
  etcd: 'M4 6a8 3 0 0 1 16 0A8 3 0 0 1 4 6zm0 2.5a8 3 0 0 0 16 0V12a8 3 0 0 1-16 0zM4 14a8 3 0 0 0 16 0v4a8 3 0 0 1-16 0z',
  Nodes: 'M3 4h18v7H3zm3 2.5v2h2v-2zM3 13h18v7H3zm3 2.5v2h2v-2z',
  Drills: check,
  Health: check,
  'Self-test': check,
  Notifications: envelope,
  Webhooks: envelope,
  Patches: arrow,
  Upgrades: arrow,
  Recovery: cross,
  Repair: cross,
};

const buttonNames = {
  '.elsa-toolbar-icon button': 'Save',
  'button.mud-primary-text': 'Publish',
  '.mud-menu button': 'More actions',
  'button.mud-success-text': 'Run',
};

/** @type {(selector: string) => NodeListOf<HTMLElement>} */
const all = selector => main.querySelectorAll(selector);

/**
 * Studio's elements have the name of a step's type, but not the type.
 * @type {Map<string, StepType> | undefined}
 */
let typesByName;

/** @param {string | undefined} name */
const propertiesOf = name => {
  typesByName ??= main.stepTypes && new Map(main.stepTypes.values().map(type => [type.displayName, type]));
  return typesByName?.get(name?.trim() ?? '')?.customProperties;
};

/** @type {(place: Element, subject?: string) => void} */
const drawIcon = (place, subject) => {
  const icon = icons[subject ?? ''];
  const path = icon ? place.querySelector('svg path') : null;
  if (path && path.getAttribute('d') !== icon)
    path.setAttribute('d', icon);
};

const opened = new WeakSet();
const arrangePalette = () => {
  const kit = all(`${editor} .mud-expand-panel-header`)[0];
  const page = kit?.closest(editor);
  if (page && !opened.has(page)) {
    opened.add(page);
    kit.click();
  }

  for (const item of all('.mud-tooltip-root:has(> [draggable="true"])')) {
    const { Subject, Place } = propertiesOf(item.firstElementChild?.textContent) ?? {};
    item.style.order = `${Place ?? ''}`;
    drawIcon(item, Subject);
  }
};

const drawIconsOfSteps = () => {
  for (const step of all('.elsa-activity'))
    drawIcon(step, propertiesOf(step.querySelector('.activity-type')?.textContent)?.Subject);
};

const nameButtons = () => {
  for (const [selector, name] of Object.entries(buttonNames))
    all(`${editor} .rz-splitter-vertical > :first-child .mud-toolbar ${selector}`)[0]?.setAttribute('aria-label', name);
};

// The style sheet puts a fault and the output first.
const markPartsOfTest = () => {
  for (const heading of all(`${editor} .rz-splitter-vertical .mud-progress-linear ~ div > .mud-typography-overline`)) {
    const part = /** @type {HTMLElement} */ (heading.parentElement);
    part.dataset.result = heading.textContent.trim();
    part.hidden = part.dataset.result === 'Fault' && !part.querySelector('td:nth-child(2)')?.textContent.trim();
  }
};

let isDue = false;
const arrange = () => {
  if (isDue)
    return;

  isDue = true;
  requestAnimationFrame(() => {
    isDue = false;
    arrangePalette();
    drawIconsOfSteps();
    nameButtons();
    markPartsOfTest();
  });
};
new MutationObserver(arrange).observe(main, { childList: true, characterData: true, subtree: true });
arrange();
