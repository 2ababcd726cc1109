// Keeps the YAML of a spec in step with the fields beside it. In the tree, each key and scalar is a string with its YAML source.
(() => {
  const editor = document.querySelector('.spec');
  if (!editor.dataset.written)
    return;
  const tree = JSON.parse(editor.dataset.written);
  const yaml = editor.querySelector('textarea[name]');
  const fields = editor.querySelector('fieldset');
  const pools = document.getElementById('pools');
  const byHand = document.getElementById('by-hand');
  let generated = yaml.defaultValue;

  const isMap = node => typeof node === 'object' && !Array.isArray(node);
  const isLeaf = node => typeof node === 'string' || Object.keys(node).length === 0;
  const leaf = node => typeof node === 'string' ? node : JSON.stringify(node);
  const indent = lines => lines.map(line => `  ${line}`);

  const lines = node => {
    if (isLeaf(node))
      return [leaf(node)];
    if (Array.isArray(node))
      return node.map(lines).flatMap(([first, ...rest]) => [`- ${first}`, ...indent(rest)]);
    const entry = ([key, value]) => isLeaf(value) ? [`${key}: ${leaf(value)}`] : [`${key}:`, ...indent(lines(value))];
    return Object.entries(node).flatMap(entry);
  };

  const isPlain = text => /^[a-z][\w./-]*$/i.test(text) && !/^(true|false|yes|no|on|off|null|y|n)$/i.test(text);
  const scalar = text => isPlain(text) ? text : JSON.stringify(text);
  const items = text => text.split(',').map(item => item.trim()).filter(item => item);
  const pair = item => /^([^=]*)=?(.*)$/.exec(item).slice(1).map(part => scalar(part.trim()));

  // Undefined leaves the field to its default.
  const read = ({ value, checked, dataset }) => ({
    boolean: () => `${checked}`,
    number: () => value || undefined,
    text: () => value.trim() ? scalar(value.trim()) : undefined,
    lines: () => value.trim() ? JSON.stringify(value) : undefined,
    strings: () => items(value).map(scalar),
    numbers: () => items(value).map(item => /^\d+$/.test(item) ? item : scalar(item)),
    map: () => Object.fromEntries(items(value).map(pair)),
  })[dataset.kind]();

  // A spec may also spell diskGib as disk_gib or disk-gib.
  const keyIn = (map, name) => Object.keys(map).find(key => key.replace(/[^a-z0-9]/gi, '').toLowerCase() === name.toLowerCase()) ?? name;

  const set = (map, [name, ...rest], value) => {
    const key = keyIn(map, name);
    if (rest.length > 0) {
      const inner = isMap(map[key]) ? map[key] : {};
      set(inner, rest, value);
      value = isLeaf(inner) ? undefined : inner;
    }
    if (value === undefined)
      delete map[key];
    else
      map[key] = value;
  };

  const written = tree[keyIn(tree, 'workerPools')];
  const ofPools = new Map([...pools.children].map((card, index) => [card, isMap(written[index]) ? written[index] : {}]));

  const write = () => {
    set(tree, ['workerPools'], ofPools.size > 0 ? [...ofPools.values()] : undefined);
    // For an existing cluster, an empty spec would mean the stored one.
    yaml.value = generated = `${lines(tree).join('\n')}\n`;
  };

  const take = input => {
    const pool = input.closest('[data-pool]');
    set(pool ? ofPools.get(pool) : tree, input.dataset.path.split('.'), read(input));
  };

  fields.addEventListener('input', ({ target }) => {
    take(target);
    write();
  });

  document.getElementById('add-pool').addEventListener('click', () => {
    const card = document.getElementById('new-pool').content.firstElementChild.cloneNode(true);
    const name = card.querySelector('[data-path=name]');
    const taken = [...pools.querySelectorAll('[data-path=name]')].map(input => input.value);
    let number = 1;
    while (taken.includes(`pool${number}`))
      number++;
    name.value = `pool${number}`;
    pools.append(card);
    ofPools.set(card, {});
    take(name);
    write();
    name.select();
  });

  pools.addEventListener('click', ({ target }) => {
    const card = target.closest('[data-remove]')?.closest('[data-pool]');
    if (!card)
      return;
    ofPools.delete(card);
    card.remove();
    write();
    document.getElementById('add-pool').focus();
  });

  // A preset loads another page, which should keep the name.
  editor.querySelector('.presets')?.addEventListener('click', ({ target }) => {
    const link = target.closest('a');
    if (!link)
      return;
    const address = new URL(link.href);
    address.searchParams.set('name', editor.querySelector('[name=name]').value);
    link.href = address;
  });

  // The next change in a field would overwrite what was typed into the YAML.
  const guard = () => {
    fields.disabled = yaml.value !== generated;
    byHand.hidden = !fields.disabled;
  };

  yaml.addEventListener('input', guard);
  // After Back, the browser fills the fields and the YAML again, but the tree has its first values.
  const isChanged = input => input.options
    ? [...input.options].some(option => option.defaultSelected && !option.selected)
    : input.checked !== input.defaultChecked || input.value !== (input.type === 'checkbox' ? input.value : input.defaultValue);
  addEventListener('pageshow', () => {
    const restored = yaml.value;
    const changed = restored === generated ? [] : [...fields.querySelectorAll('[data-path]')].filter(isChanged);
    changed.forEach(take);
    if (changed.length > 0)
      write();
    yaml.value = restored;
    guard();
  });
  document.getElementById('use-fields').addEventListener('click', () => {
    yaml.value = generated;
    guard();
  });
})();
