// Connects Studio's elements with our pages. From page to page the element alone is exchanged: the runtime beneath the elements stays, whose start takes most of a page's time.
(() => {
  const base = new URL(document.baseURI);
  const pages = [
    { path: /^workflows\/definitions$/, element: 'elsa-workflow-definition-list', title: () => 'Workflows', callbacks: { editWorkflowDefinition: id => edit(id) } },
    { path: /^workflows\/definitions\/([^/]+)\/edit$/, element: 'elsa-workflow-definition-editor', attribute: 'definition-id', title: id => id },
    { path: /^workflows\/instances$/, element: 'elsa-workflow-instance-list', title: () => 'Runs', callbacks: { viewWorkflowInstance: id => view(id) } },
    { path: /^workflows\/instances\/([^/]+)\/view$/, element: 'elsa-workflow-instance-viewer', attribute: 'instance-id', title: id => `Run ${id}`, callbacks: { editWorkflowDefinition: id => edit(id) } },
  ];
  const edit = id => go(`workflows/definitions/${encodeURIComponent(id)}/edit`);
  const view = id => go(`workflows/instances/${encodeURIComponent(id)}/view`);

  const find = url => {
    const path = url.origin === base.origin && url.pathname.startsWith(base.pathname) ? url.pathname.slice(base.pathname.length) : '';
    const page = pages.find(page => page.path.test(path));
    return page && { ...page, id: decodeURIComponent(page.path.exec(path)[1] ?? '') };
  };

  // Through the runtime, so that the elements know where they are.
  const go = path => (drafts?.mayLeave() ?? true) && navigate(path);
  const navigate = path => customElements.get('elsa-backend-provider') ? Blazor.navigateTo(new URL(path, base).href) : location.assign(new URL(path, base));

  let shown = location.pathname;
  const push = history.pushState.bind(history);
  history.pushState = (state, unused, url) => {
    const target = url && new URL(url, base);
    if (target && target.pathname !== location.pathname && !find(target))
      return location.assign(target);
    push(state, unused, url);
    show();
  };
  addEventListener('popstate', () => show());

  // One after the other: two elements at a time disturb each other.
  let showing = Promise.resolve();
  const show = () => showing = showing.then(async () => {
    if (location.pathname === shown)
      return;
    shown = location.pathname;
    const page = find(new URL(location.href));
    const main = document.querySelector('main.studio');
    const old = pages.map(({ element }) => main.querySelector(element)).find(element => element);
    if (!page || !old?._addRootComponentPromise)
      return location.reload();
    main.setAttribute('aria-busy', 'true');
    delete main.dataset.placed;
    mark([]);
    await remove(old);
    drafts?.forget();
    document.getElementById('blazor-error-ui').style.display = '';
    main.append(create(page));
    main.querySelector('h1').textContent = page.title(page.id);
    document.title = `${page.title(page.id)} – Masterplan`;
    offerShipped();
    main.removeAttribute('aria-busy');
    main.focus();
  }).catch(() => location.reload());

  const make = (name, members, ...content) => {
    const element = Object.assign(document.createElement(name), members);
    element.append(...content);
    return element;
  };

  // Answers with the value of the button; closing the dialog is the empty one.
  const ask = (title, content, ...buttons) => new Promise(done => {
    const box = make('dialog', { className: 'box' }, make('form', { method: 'dialog' }, make('h2', {}, title), ...content, make('p', {}, ...buttons)));
    box.addEventListener('close', () => {
      box.remove();
      done(box.returnValue);
    });
    document.body.append(box);
    box.showModal();
  });
  const tell = (title, lines) => ask(title, lines.map(line => make('p', {}, line)), make('button', {}, 'Close'));

  // Studio has no form for what a workflow asks for. Only workflows give the input 'Run' to others.
  const askInputs = async ({ name, inputs: declared }, verb = 'Run', earlier = {}) => {
    const inputs = declared.filter(({ name }) => name !== 'Run');
    const fields = inputs.map(({ name, type }) => make('input', { name, type: type === 'Boolean' ? 'checkbox' : 'text' }));
    const lists = await suggest(fields, earlier);
    const labels = inputs.map(({ displayName, name, description }, i) => make('label', {}, make('span', {}, displayName || name), fields[i], make('small', {}, description ?? '')));
    if (await ask(`${verb} ${name}`, [...labels, ...lists], make('button', { value: 'run' }, verb), ' ', make('button', {}, 'Cancel')) !== 'run')
      return null;
    return Object.fromEntries(fields.map((field, i) => [field.name, read(field, inputs[i].type)]).filter(([, value]) => value !== ''));
  };
  // Fills in the earlier values, and returns the lists of clusters and nodes for the fields that are named so.
  const suggest = async (fields, earlier) => {
    const { clusters = [] } = await send('/elsa/api/descriptors/activities/Elsa.Workflow/lists').then(answer => answer.ok ? answer.json() : {});
    const names = { cluster: clusters.map(({ name }) => name), node: clusters.flatMap(({ nodes }) => nodes) };
    for (const field of fields) {
      const value = earlier[field.name] ?? '';
      Object.assign(field, { value: typeof value === 'string' ? value : JSON.stringify(value), checked: value === true });
      const kind = Object.keys(names).find(kind => field.name.toLowerCase().endsWith(kind));
      if (kind)
        field.setAttribute('list', `${kind}-names`);
    }
    return Object.entries(names).map(([kind, values]) => make('datalist', { id: `${kind}-names` }, ...values.map(value => make('option', { value }))));
  };
  const read = (field, type) => {
    if (field.type === 'checkbox')
      return field.checked;
    try {
      return type === 'String' || field.value === '' ? field.value : JSON.parse(field.value);
    } catch {
      return field.value;
    }
  };

  // Some refusals have no text, as of a workflow that was never published, or of a session that has ended.
  const faults = async response => {
    const { errors, detail } = await response.clone().json().catch(() => ({}));
    return errors ? Object.values(errors).flat() : [detail ?? `The server answered with status ${response.status}.`];
  };

  // A rule of style also reaches the steps of a body that is opened later.
  const marks = new CSSStyleSheet();
  document.adoptedStyleSheets.push(marks);
  const mark = ids => marks.replaceSync(ids
    .map(id => `.x6-node[data-cell-id="${CSS.escape(id)}"] > rect { stroke: var(--bad); stroke-width: 10px; stroke-dasharray: 10 3; }`)
    .join(''));

  // Studio would show the paths in the JSON, for five seconds.
  const showFaults = (title, found) => {
    const placeOf = ({ step, path }) => step ? [step.name, step.input].filter(Boolean).join(' › ') : path;
    const lines = found.map(fault => make('span', {}, make('strong', {}, `${placeOf(fault)}: `), fault.message));
    const ids = found.flatMap(({ step }) => step?.ids ?? []);
    mark(ids);
    tell(title, ids.length ? [...lines, 'A red frame marks each step, and the steps that contain it.'] : lines);
  };

  // The selected step, with the lists for its fields.
  let selected;
  addEventListener('step-selected', async ({ detail: step }) => {
    if (!document.querySelector(pages[1].element))
      return;
    const current = selected = { step, fields: {} };
    const answer = await send(`/elsa/api/descriptors/activities/${encodeURIComponent(step().type)}/lists`);
    Object.assign(current, answer.ok && await answer.json());
    offerOperationInputs();
    arrangeInputs();
    offerList(document.activeElement);
  });

  const controls = 'elsa-workflow-definition-editor .rz-splitter-vertical .mud-input-control';
  const labelOf = control => control?.querySelector('.mud-input-label')?.textContent.trim();

  // Null if an expression computes the input.
  const written = input => {
    const { type = 'Literal', value } = selected.step()[input]?.expression ?? {};
    if (!['Literal', 'Object'].includes(type))
      return null;
    return value && typeof value === 'object' ? JSON.stringify(value) : `${value ?? ''}`;
  };

  const write = (field, text) => {
    field.value = text;
    for (const type of ['input', 'change'])
      field.dispatchEvent(new Event(type, { bubbles: true }));
  };

  const choicesOf = list => {
    if (list === 'clusters')
      return selected.clusters.map(({ name }) => ({ text: name }));
    if (list === 'operations')
      return selected.operations.map(({ id, label }) => ({ text: id, about: label }));
    const named = selected.clusters.filter(({ name }) => name === written('cluster'));
    const clusters = named.length ? named : selected.clusters;
    return [...new Set(clusters.flatMap(cluster => cluster[list]))].map(name => ({
      text: list === 'secrets' ? `\${secret:${name}}` : name,
      about: `in ${clusters.filter(cluster => cluster[list].includes(name)).map(cluster => cluster.name).join(', ')}`,
    }));
  };

  const listOf = field => {
    if (!selected?.clusters || !field.matches('input, textarea, .native-edit-context') || field.readOnly)
      return null;
    if (field.matches('.operation-inputs [name="pool"]'))
      return 'pools';
    const { input, list } = selected.fields[labelOf(field.closest(controls))] ?? {};
    return written(input) === null ? null : list;
  };

  const outputChoices = () => {
    const main = document.querySelector('main.studio');
    const isUsable = name => /^\w[\w -]*$/.test(name ?? '');
    return (main.earlierSteps?.() ?? []).flatMap(step => (main.stepTypes?.get(step.type)?.outputs ?? []).map(({ name, description }) => ({
      text: `\${output:${isUsable(step.name) ? step.name : step.id}.${name}}`,
      about: description,
    })));
  };

  const popup = make('div', { className: 'input-list', id: 'input-list', role: 'listbox', ariaLabel: 'Choices', onmousedown: event => event.preventDefault() });
  const placePopup = () => {
    const field = popup.field.closest('.mud-input-control-input-container') ?? popup.field;
    const { top, right, bottom, width } = field.getBoundingClientRect();
    Object.assign(popup.style, { right: `${innerWidth - right}px`, maxWidth: `${width}px` });
    popup.style.top = `${bottom + popup.offsetHeight <= innerHeight ? bottom : top - popup.offsetHeight}px`;
  };
  const showPopup = (field, choices, take, width = '100%') => {
    const optionOf = ({ text, about }, index) =>
      make('div', { id: `choice-${index}`, role: 'option', onclick: () => take(text) }, make('span', {}, text), make('small', {}, about ?? ''));
    if (choices.length === 0)
      return popup.remove();
    popup.replaceChildren(...choices.map(optionOf));
    popup.field = field;
    popup.style.width = width;
    field.setAttribute('aria-controls', popup.id);
    document.body.append(popup);
    placePopup();
  };

  // A field stays free text. A choice replaces that text, but a secret or an output is inserted at the cursor.
  const offerList = (field, typed = '') => {
    const list = listOf(field);
    if (!list)
      return;
    const inserts = list === 'secrets' || list === 'outputs';
    const take = text => {
      if (field.closest('.monaco-editor'))
        monaco.editor.getEditors().find(editor => editor.hasTextFocus())?.trigger('list', 'type', { text });
      else if (inserts)
        document.execCommand('insertText', false, text);
      else
        write(field, text);
      popup.remove();
    };
    if (!inserts)
      return showPopup(field, choicesOf(list).filter(({ text }) => text.includes(typed)), take);
    const lists = { 'Insert a secret': list === 'secrets' ? choicesOf(list) : [], 'Insert an output': outputChoices() };
    const offers = Object.keys(lists).filter(text => lists[text].length > 0).map(text => ({ text }));
    showPopup(field, offers, text => showPopup(field, lists[text], take, 'auto'), 'auto');
  };
  for (const type of ['focusin', 'click'])
    addEventListener(type, event => offerList(event.target), { capture: true });
  addEventListener('input', event => offerList(event.target, event.target.value));
  addEventListener('focusout', () => popup.remove());
  addEventListener('scroll', () => popup.isConnected && placePopup(), { capture: true });
  addEventListener('keydown', event => {
    if (event.key === 'Escape')
      popup.remove();
    if (!popup.isConnected || !event.target.matches('input'))
      return;
    const options = [...popup.children];
    const index = options.findIndex(option => option.ariaSelected === 'true');
    const next = { ArrowDown: options[index + 1], ArrowUp: options.at(Math.max(index, 0) - 1), Enter: options[index] }[event.key];
    if (!next)
      return;
    event.preventDefault();
    event.stopImmediatePropagation();
    for (const option of options)
      option.ariaSelected = option === next;
    event.target.setAttribute('aria-activedescendant', next.id);
    next.scrollIntoView({ block: 'nearest' });
    if (event.key === 'Enter')
      next.click();
  }, { capture: true });

  const objectOf = text => {
    try {
      const parsed = JSON.parse(text || '{}');
      return typeof parsed === 'object' && !Array.isArray(parsed) ? parsed : null;
    } catch {
      return null;
    }
  };

  const operationField = ({ name, label, kind, description, isRequired }, values, save) => {
    const key = Object.keys(values).find(given => given.toLowerCase() === name.toLowerCase()) ?? name;
    const text = typeof (values[key] ?? '') === 'object' ? JSON.stringify(values[key]) : `${values[key] ?? ''}`;
    const isFlag = kind === 'Flag' && ['', 'true', 'false'].includes(text);
    const field = kind === 'Spec'
      ? make('textarea', { name, value: text, rows: 4 })
      : make('input', { name, value: text, type: isFlag ? 'checkbox' : 'text', checked: text === 'true', autocomplete: 'off' });
    field.onchange = () => {
      values[key] = (isFlag ? field.checked : field.value) || undefined;
      save();
    };
    return make('label', {}, make('span', {}, isRequired ? `${label}*` : label), field, make('small', {}, description));
  };

  // Run operation gets a field for each input of its operation. These fields write the JSON of the step's input Inputs.
  const offerOperationInputs = () => {
    const old = document.querySelector('.operation-inputs');
    const operation = selected?.fields.Operation && selected.operations.find(({ id }) => id === written('operation'));
    const control = operation && [...document.querySelectorAll(controls)].find(one => labelOf(one) === 'Inputs');
    const json = control?.querySelector('textarea.mud-input-slot:enabled');
    const values = json && objectOf(json.value || written('inputs'));
    const stateOf = () => JSON.stringify([selected.step().id, operation.id, values]);
    if (values && old?.state === stateOf())
      return;
    old?.remove();
    if (!values)
      return;
    const form = make('div', { className: 'operation-inputs', state: stateOf() });
    const save = () => {
      form.state = stateOf();
      write(json, JSON.stringify(values));
    };
    const others = Object.keys(values)
      .filter(key => !operation.inputs.some(({ name }) => name.toLowerCase() === key.toLowerCase()))
      .map(name => ({ name, label: name, description: `This is no standard input of ${operation.id}. Empty the field to remove it.` }));
    form.append(...[...operation.inputs, ...others].map(input => operationField(input, values, save)));
    control.closest('.mud-form > * > *').before(form);
  };

  // Marks the required inputs, and folds those for retries behind a button. Once opened, they stay open for other steps.
  const retryButton = make('button', { type: 'button', className: 'retry-inputs', ariaExpanded: 'false' }, 'Deadline and retries');
  retryButton.onclick = () => retryButton.ariaExpanded = retryButton.ariaExpanded !== 'true';
  const arrangeInputs = () => {
    const { required = [], retry = [] } = selected ?? {};
    const isOfInputs = document.querySelector(`${pages[1].element} .rz-splitter-vertical .mud-tab-active`)?.textContent.trim() === 'Input';
    for (const control of isOfInputs ? document.querySelectorAll(controls) : []) {
      const label = labelOf(control) ?? control.querySelector('.mud-checkbox')?.textContent.trim();
      const isRequired = required.includes(label);
      control.toggleAttribute('data-required', isRequired);
      control.querySelector('input, textarea')?.setAttribute('aria-required', isRequired);
      control.closest('.mud-form > * > *')?.toggleAttribute('data-retry', retry.includes(label));
    }
    const form = document.querySelector('[data-retry]')?.parentElement;
    if (!form)
      retryButton.remove();
    else if (retryButton.parentElement !== form)
      form.append(retryButton);
  };

  new MutationObserver(() => {
    offerOperationInputs();
    arrangeInputs();
    if (!popup.field?.isConnected)
      popup.remove();
  }).observe(document.querySelector('main'), { childList: true, subtree: true });

  const tabs = [...document.querySelectorAll('.kinds button')];
  for (const tab of tabs) {
    tab.onclick = () => {
      for (const other of tabs)
        other.ariaPressed = other === tab;
      shown = null;
      go('workflows/definitions');
    };
  }

  // A page of the list has the workflows of the chosen tab. A search finds those of both.
  const ofChosenKind = request => {
    const url = new URL(request, base);
    if (url.searchParams.has('PageSize') && !url.searchParams.get('SearchTerm') && document.querySelector(pages[0].element))
      url.searchParams.set('kind', tabs.find(tab => tab.ariaPressed === 'true').value);
    return url.href;
  };

  const bodyOf = options => JSON.parse(typeof options.body === 'string' ? options.body : new TextDecoder().decode(options.body));

  // Studio's dialog for a new workflow gets a choice of templates.
  let templates = [];
  const offerTemplates = async form => {
    const choice = make('select', { name: 'template' }, make('option', { value: '' }, 'Empty workflow'));
    const about = make('small', {});
    form.prepend(make('label', { className: 'template' }, make('span', {}, 'Template'), choice, about));
    choice.onchange = () => about.textContent = chosenTemplate()?.description ?? '';
    templates = await send('/api/workflows/templates').then(answer => answer.ok ? answer.json() : []);
    choice.append(...templates.map(one => make('option', { value: one.definitionId }, one.name)));
  };
  const chosenTemplate = () =>
    templates.find(one => one.definitionId === document.querySelector('.template select')?.value);
  new MutationObserver(() => {
    const form = document.getElementsByClassName('workflow-root-template')[0]?.closest('form');
    if (form && !form.querySelector('.template'))
      offerTemplates(form);
  }).observe(document.body, { childList: true, subtree: true });

  // A new workflow begins as the shipped ones are: its steps take their cluster from an input, and a failed step suspends the run.
  const withDefaults = options => {
    const body = bodyOf(options);
    if (body.model.definitionId || body.model.inputs || body.model.root?.activities?.length)
      return options;
    const template = chosenTemplate();
    if (template) {
      const description = body.model.description || template.description;
      const model = { ...template, definitionId: null, name: body.model.name, description };
      return { ...options, body: JSON.stringify({ model, publish: false }) };
    }
    const cluster = { name: 'Cluster', type: 'String', description: "The cluster's name." };
    body.model.inputs = [{ ...cluster, storageDriverType: 'WorkflowInstanceStorageDriver' }];
    body.model.options ??= { incidentStrategyType: 'ContinueWithIncidentsStrategy' };
    return { ...options, body: JSON.stringify(body) };
  };

  // Studio labels a new input 'Input 1', whatever name it gets. Forms would ask for that.
  const withInputLabels = options => {
    const body = bodyOf(options);
    const unlabelled = (body.model.inputs ?? []).filter(({ displayName }) => /^Input \d+$/.test(displayName));
    for (const input of unlabelled)
      input.displayName = input.name;
    return unlabelled.length ? { ...options, body: JSON.stringify(body) } : options;
  };

  const definitionsUrl = '/elsa/api/workflow-definitions';
  const editedId = () => find(new URL(location.href))?.element === pages[1].element ? find(new URL(location.href)).id : null;
  const post = (url, body, headers) =>
    send(url, { method: 'POST', headers: { 'Content-Type': 'application/json', ...headers }, body: JSON.stringify(body) });

  let drafts;
  const draftsLoaded = import('/assets/studio-drafts.js')
    .then(({ Drafts }) => drafts = new Drafts({ send, post, make, ask, tell, faults, mark, editedId }));

  // The answer is the query that starts exactly this plan, or null.
  const confirmPlan = async (id, body) => {
    const answer = await post(`${definitionsUrl}/${id}/plan`, body);
    if (!answer.ok) {
      const refusal = await answer.clone().json().catch(() => ({}));
      if (refusal.faults)
        showFaults('The run was not started', refusal.faults);
      else
        tell('The run was not started', await faults(answer));
      return null;
    }
    const { lines, wouldStop, acceptedLosses } = await answer.json();
    if (lines.length === 0)
      return '';
    const plan = make('pre', {}, lines.join('\n'));
    const buttons = wouldStop ? [make('button', {}, 'Close')] : [make('button', {}, 'Cancel'), ' ', make('button', { value: 'start' }, 'Start')];
    const choice = await ask(wouldStop ? 'The run was not started, because it would stop' : 'Start this plan?', [plan], ...buttons);
    return choice === 'start' ? `?acceptedLosses=${encodeURIComponent(acceptedLosses)}` : null;
  };

  // Studio's requests pass here, so that people see what its elements do not show, such as why a run was refused.
  const send = window.fetch.bind(window);
  window.fetch = async (request, options = {}) => {
    const { pathname } = new URL(request.url ?? request, base);
    const edited = editedId();
    if (edited !== null && pathname === `${definitionsUrl}/by-definition-id/${encodeURIComponent(edited)}` && !(await draftsLoaded).knows(edited))
      return drafts.load(edited, () => send(request, options));
    if (pathname === '/elsa/api/tests/activities')
      return test(pathname, bodyOf(options));
    if (pathname === '/elsa/api/workflow-definitions' && options.method === 'POST')
      options = withInputLabels(withDefaults(options));
    else if (pathname === '/elsa/api/workflow-definitions')
      request = ofChosenKind(request);
    else if (pathname === '/elsa/api/descriptors/activities')
      request = `${pathname}?lists=own`;
    const run = options.method === 'POST' && /^\/elsa\/api\/workflow-definitions\/([^/]+)\/execute$/.exec(pathname);
    if (run) {
      const body = bodyOf(options);
      await untilSaved();
      const definition = await send(`/elsa/api/workflow-definitions/by-definition-id/${run[1]}`).then(answer => answer.ok ? answer.json() : {});
      const input = definition.inputs?.length && !Object.keys(body.input ?? {}).length ? await askInputs(definition) : {};
      const start = { ...body, input: { ...body.input, ...input } };
      const query = input && await confirmPlan(run[1], start);
      if (query === null)
        return new Response('', { status: 400, headers: { 'x-elsa-workflow-cannot-start': 'True' } });
      request = pathname + query;
      options = { ...options, body: JSON.stringify(start) };
    }
    const isSave = options.method === 'POST' && pathname === '/elsa/api/workflow-definitions';
    const endsSave = pathname === '/elsa/api/descriptors/activities' && document.querySelector('.x6-node');
    const edit = isSave && bodyOf(options).model.definitionId === edited ? bodyOf(options) : null;
    let read = [];
    const sendEdit = async () => edit.publish ? ({ read } = await drafts.publish(edited, edit)).response : drafts.save(edited, edit);
    const sending = edit ? sendEdit() : send(request, options);
    if (isSave) {
      unsaved = null;
      delayLeaving(sending.then(answer => answer.clone().text()), 200);
    }
    // Studio takes over the saved draft only after it has read the descriptors again.
    if (endsSave)
      delayLeaving(sending.then(answer => answer.clone().blob()), 200);
    const response = await sending;
    const main = document.querySelector('main.studio');
    if (pathname === '/elsa/api/descriptors/activities' && response.ok && !main.stepTypes)
      main.stepTypes = new Map((await response.clone().json()).items.map(type => [type.typeName, type]));
    const refusal = response.status === 400 && await response.clone().json().catch(() => null);
    if (refusal?.faults) {
      const title = run ? 'The run was not started' : 'The workflow was not published';
      if (edit)
        drafts.noteVersion({ definitionId: edited, isPublished: false });
      showFaults(title, refusal.faults);
      return new Response(JSON.stringify({ ...refusal, errors: { generalErrors: [title] } }), response);
    }
    if (response.ok && edited !== null && /\/revert\/\d+$/.test(pathname))
      return drafts.reloadEditor(edited);
    if (response.ok && edited !== null && /\/(import|retract)$/.test(pathname))
      await drafts.noteStored(response);
    if (run && !response.ok)
      tell('The run was not started', await faults(response));
    else if (response.status === 409 && pathname.includes('/workflow-definition'))
      tell('The workflow is still needed', await faults(response));
    if (options.method === 'POST' && /^\/elsa\/api\/workflow-definitions(\/[^/]+\/publish)?$/.test(pathname) && response.ok) {
      const { workflowDefinition, warnings, stops, alreadyPublished } = await response.clone().json();
      savedVersion = workflowDefinition.id;
      drafts?.noteVersion(workflowDefinition);
      const [newWarnings, newStops] = [warnings, stops].map(lines => alreadyPublished ? [] : lines.filter(line => !read.includes(line)));
      if (newWarnings.length)
        tell('The workflow is published, but', [...newWarnings, ...newStops]);
      else if (newStops.length)
        tell('The workflow is published', newStops);
      if (workflowDefinition.isPublished) {
        mark([]);
        offerShipped();
      }
    }
    return response;
  };

  // The first edit of a published workflow makes a draft, of which a test that was started at once knows nothing.
  let savedVersion;
  const test = async (url, body) => {
    const before = savedVersion;
    const [{ testStep }] = await Promise.all([import('/assets/studio-test.js'), untilSaved()]);
    if (savedVersion !== before)
      body.workflowDefinitionHandle.definitionVersionId = savedVersion;
    const step = selected?.step();
    const isSelected = step && body.activityHandle.activityNodeId?.endsWith(`:${step.id}`);
    return testStep({ url, body, step: isSelected && step, clusters: selected?.clusters ?? [] }, { send, askInputs, faults });
  };

  // Runs cannot be imported, and only selected runs can be cancelled. The server has no routes for these two controls.
  new MutationObserver(() => {
    if (!document.querySelector(pages[2].element))
      return;
    for (const control of document.querySelectorAll('.mud-menu-item, .mud-dialog .mud-checkbox'))
      control.toggleAttribute('data-unsupported', ['Import', 'Apply to all matches'].includes(control.textContent.trim()));
  }).observe(document.body, { childList: true, subtree: true });

  // Offers to restore a workflow that comes with the program and was changed.
  const offerShipped = async () => {
    const page = find(new URL(location.href));
    const path = `/api/workflows/${encodeURIComponent(page?.id ?? '')}/shipped`;
    const isOffered = page?.element === 'elsa-workflow-definition-editor' && await send(path).then(answer => answer.ok && answer.json());
    document.querySelector('.changed')?.remove();
    if (!isOffered)
      return;
    const restore = async () => {
      const answer = await ask('Back to the shipped version?', [make('p', {}, 'It is published at once. The current version stays in the history, and runs under way keep theirs.')], make('button', { value: 'restore' }, 'Restore'), ' ', make('button', {}, 'Cancel'));
      if (answer !== 'restore')
        return;
      const restored = await send(path, { method: 'POST' });
      if (restored.ok)
        location.reload();
      else
        tell('The workflow was not restored', await faults(restored));
    };
    const compare = make('a', { href: `/shipped-workflows/${encodeURIComponent(page.id)}`, target: '_top' }, 'Show the difference');
    document.querySelector('main.studio').append(make('p', { className: 'changed' }, 'This workflow was changed. ', compare, ' ', make('button', { onclick: restore }, 'Back to the shipped version')));
  };
  offerShipped();

  // The designer's script has 3.6 MB, so it is not loaded before Studio needs it.
  new MutationObserver((_, observer) => {
    if (document.querySelector('.graph-container')) {
      observer.disconnect();
      import('/assets/studio-canvas.js');
      import('/assets/studio-panes.js');
    }
  }).observe(document.querySelector('main'), { childList: true, subtree: true });

  // An element goes a second after it is taken out, and so long the next would find it in its way.
  const remove = async element => {
    element.remove();
    clearTimeout(element._disposalTimeoutHandle);
    element._isDisposed = true;
    await (await element._addRootComponentPromise).dispose();
  };

  const create = page => {
    const element = document.createElement(page.element);
    if (page.attribute)
      element.setAttribute(page.attribute, page.id);
    return Object.assign(element, page.callbacks);
  };

  for (const { element, callbacks } of pages)
    customElements.whenDefined(element).then(() => {
      for (const there of document.querySelectorAll(element)) {
        Object.assign(there, callbacks);
        there.closest('main').removeAttribute('aria-busy');
      }
    });

  // These rules style components that no page has. They make the browser recompute many styles whenever an element comes or goes.
  for (const { sheet } of document.querySelectorAll('link[href*="Radzen"]'))
    for (let rule = (sheet?.cssRules.length ?? 0) - 1; rule >= 0; rule--)
      if (sheet.cssRules[rule].selectorText?.includes(':has('))
        sheet.deleteRule(rule);

  // The code editor is 3.6 MB of script for the thread that draws, and is asked for before there is a drawing. It comes after the first activity.
  const drawn = new Promise(done => new MutationObserver((_, observer) => {
    if (document.querySelector('.x6-node')) {
      observer.disconnect();
      requestIdleCallback(done);
    }
  }).observe(document.querySelector('main'), { childList: true, subtree: true }));
  const soon = () => new Promise(done => setTimeout(done, 3000));
  const load = name => new Promise((done, failed) => document.head.append(Object.assign(document.createElement('script'), { src: `_content/BlazorMonaco/lib/monaco-editor/min/vs/${name}`, onload: done, onerror: failed })));
  let loading;
  const codeEditor = () => loading ??= Promise.race([drawn, soon()]).then(() => load('loader.js')).then(() => load('editor/editor.main.js')).then(() => new Promise(done => require(['vs/editor/editor.main'], done)))
    .then(() => monaco.editor.onDidCreateEditor(awaitHandOver));
  for (const name of ['create', 'createDiffEditor', 'createModel', 'defineTheme', 'setTheme']) {
    const call = blazorMonaco.editor[name];
    blazorMonaco.editor[name] = async (...parameters) => {
      await codeEditor();
      if (name === 'create' && parameters[1] && matchMedia('(prefers-color-scheme: dark)').matches)
        parameters[1].theme = 'vs-dark';
      // Who has gone on meanwhile has taken the editor's place away; nobody waits for it any more.
      const isGone = ['create', 'createDiffEditor'].includes(name) && !document.getElementById(parameters[0]);
      return isGone ? new Promise(() => {}) : call.apply(blazorMonaco.editor, parameters);
    };
  }

  // Studio takes over a script 500 ms after its last change, and drops it if its step was left before.
  // Clicks outside the code editor wait until then.
  let handOver;
  const heldClicks = [];
  const releaseClicks = () => {
    handOver = null;
    for (const { target, event } of heldClicks.splice(0)) {
      const receiver = target.isConnected ? target : document.elementFromPoint(event.clientX, event.clientY);
      receiver?.dispatchEvent(new event.constructor(event.type, event));
    }
  };
  const awaitHandOver = editor => editor.onDidChangeModelContent(({ isFlush }) => {
    if (isFlush)
      return;
    clearTimeout(handOver);
    // The outer timer lets Studio start its own first.
    handOver = setTimeout(() => handOver = setTimeout(releaseClicks, 700));
  });
  const holdClick = event => {
    if (!handOver || event.target.closest('.monaco-editor, .input-list'))
      return;
    event.stopImmediatePropagation();
    if (event.type === 'click')
      event.preventDefault();
    heldClicks.push({ target: event.target, event });
  };
  for (const type of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click'])
    addEventListener(type, holdClick, { capture: true });

  // Studio leaves the body of a loop with the draft that the server has sent last, and drops later edits.
  // It saves 500 ms after an edit, so a click on the breadcrumbs waits until it has read the answer.
  // The tabs of a step and of the workflow open with that draft too.
  const breadcrumbs = 'elsa-workflow-definition-editor :is(.mud-breadcrumbs a, .mud-tab)';
  // Safari has no requestIdleCallback.
  const idle = () => new Promise(done => window.requestIdleCallback?.(done, { timeout: 5000 }) ?? setTimeout(done));
  let saving = Promise.resolve();
  let isLeaving = false;
  const delayLeaving = (work, milliseconds) => {
    const pause = () => new Promise(done => setTimeout(done, milliseconds));
    saving = Promise.allSettled([saving, work.then(idle).then(pause)]);
  };

  // A busy Studio can miss the save of an edit, so an edit without a save is announced again.
  let unsaved;
  const ensureSaved = async edit => {
    unsaved = edit;
    await edit.taken;
    for (let repeats = 0; repeats < 5 && unsaved === edit; repeats++) {
      await idle().then(() => new Promise(done => setTimeout(done, 900))).then(idle);
      if (!document.querySelector('elsa-workflow-definition-editor .mud-toolbar .mud-switch input:checked'))
        return;
      if (unsaved === edit)
        await edit.repeat();
    }
  };
  addEventListener('drawing-edited', event => delayLeaving(ensureSaved(event.detail), 0));
  const untilSaved = async () => {
    for (let awaited; awaited !== saving;) {
      awaited = saving;
      await awaited.then(idle);
    }
  };

  // If a step is selected during a save, Studio can reset its fields to that draft, and drop their first edit.
  addEventListener('selection-asked', async ({ detail: select }) => {
    const main = document.querySelector('main.studio');
    main.dataset.selecting = '';
    await untilSaved();
    delete main.dataset.selecting;
    select();
  });
  addEventListener('workflow-asked', ({ detail: id }) => untilSaved().then(() => edit(id)));
  addEventListener('child-run-asked', async ({ detail: definitionId }) => {
    const query = new URLSearchParams({ parentInstanceId: find(new URL(location.href)).id, definitionId, pageSize: 1 });
    const { items: [newest] = [] } = await send(`/elsa/api/workflow-instances?${query}`).then(answer => answer.ok ? answer.json() : {});
    if (newest)
      view(newest.id);
    else
      tell('This step has no child run', ['The run has skipped it, or has not reached it yet.']);
  });
  addEventListener('click', async event => {
    const link = event.target.closest(breadcrumbs);
    if (!link || isLeaving)
      return;
    event.stopImmediatePropagation();
    event.preventDefault();
    await untilSaved();
    isLeaving = true;
    [link, ...document.querySelectorAll(breadcrumbs)].find(shown => shown.isConnected && shown.textContent === link.textContent)?.click();
    isLeaving = false;
  }, { capture: true });

  document.addEventListener('click', event => {
    const link = event.target.closest('a[href]');
    if (!link || event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || link.target || !find(new URL(link.href)))
      return;
    event.preventDefault();
    go(link.href);
  });

  // Twenty times the default: while a page is drawn most code runs a few times, and compiling it costs more than it saves.
  Blazor.start({ configureRuntime: runtime => runtime.withRuntimeOptions(['--jiterpreter-minimum-trace-hit-count=100000']) });
})();
