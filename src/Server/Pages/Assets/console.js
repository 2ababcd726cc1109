// Shows times in the viewer's zone, filters tables, closes menus, and keeps live pages up to date. Every page is complete without it.
(() => {
  const main = document.querySelector('main');

  // Times

  const format = options => new Intl.DateTimeFormat('en-GB', options).format;
  const minute = format({ hour: '2-digit', minute: '2-digit' });
  const second = format({ timeStyle: 'medium' });
  const secondWithZone = format({ timeStyle: 'long' });
  const date = format({ day: 'numeric', month: 'short' });
  const dateWithYear = format({ dateStyle: 'medium' });
  const everything = format({ dateStyle: 'full', timeStyle: 'long' });

  const day = at => {
    const now = new Date();
    const midnight = time => new Date(time).setHours(0, 0, 0, 0);
    const days = Math.round((midnight(at) - midnight(now)) / 86_400_000);
    const near = { '-1': 'Yesterday', 0: 'Today', 1: 'Tomorrow' }[days];
    return near ?? (at.getFullYear() === now.getFullYear() ? date(at) : dateWithYear(at));
  };

  const formats = {
    day: at => `${day(at)} ${minute(at)}`,
    exact: at => `${day(at)} ${second(at)}`,
    minute,
    second,
    secondwithzone: secondWithZone,
  };

  const localise = root => {
    for (const time of root.querySelectorAll('time[data-format]')) {
      const at = new Date(time.dateTime);
      time.textContent = formats[time.dataset.format](at);
      time.title = everything(at);
    }
    // An option cannot contain an element.
    for (const option of root.querySelectorAll('option[value]'))
      option.text = option.text.replace(/(\d{4}-\d\d-\d\d) ([\d:]{8}) UTC/, (_, on, at) => formats.exact(new Date(`${on}T${at}Z`)));
  };

  // Filters and menus

  const filter = () => {
    for (const input of main.querySelectorAll('[data-filter]')) {
      const words = input.value.toLowerCase().split(/\s+/);
      for (const row of main.querySelectorAll(input.dataset.filter))
        row.hidden = !words.every(word => row.textContent.toLowerCase().includes(word));
    }
  };

  // The viewer's choice, by the id of the details. The event 'toggle' would come too late: an update may arrive before it.
  const opened = new Map();

  const closeMenus = except => {
    for (const menu of main.querySelectorAll('.menu[open]')) {
      if (menu === except)
        continue;
      if (menu.contains(document.activeElement))
        menu.querySelector('summary').focus();
      menu.open = false;
      opened.delete(menu.id);
    }
  };

  main.addEventListener('input', filter);
  document.addEventListener('keydown', event => event.key === 'Escape' && closeMenus());
  document.addEventListener('click', event => {
    closeMenus(event.target.closest('.menu'));
    const details = event.target.closest('summary')?.parentElement;
    if (details?.id)
      opened.set(details.id, !details.open);
  });

  localise(main);

  // A double click sends a form once. A download leaves the page open, so the form is free again after a while.
  let sentAt = -Infinity;
  document.addEventListener('submit', event => {
    if (event.target.method !== 'post' || event.defaultPrevented)
      return;
    if (performance.now() - sentAt < 10_000)
      event.preventDefault();
    else
      sentAt = performance.now();
  });
  addEventListener('pageshow', () => { sentAt = -Infinity; });

  // Live pages

  if (!main.dataset.live)
    return;

  const isSame = (shown, sent) => shown.nodeName === sent.nodeName && shown.id === sent.id;

  // Changes only what differs, so that focus, selection, scrolling and typed text stay.
  const patch = (shown, sent) => {
    let next = shown.firstChild;
    for (const child of [...sent.childNodes]) {
      const match = child.id ? [...shown.children].find(other => isSame(other, child)) : next && isSame(next, child) && next;
      if (!match) {
        shown.insertBefore(child, next);
        continue;
      }
      while (next !== match) {
        const gone = next;
        next = next.nextSibling;
        gone.remove();
      }
      next = match.nextSibling;
      update(match, child);
    }
    while (next) {
      const gone = next;
      next = next.nextSibling;
      gone.remove();
    }
  };

  const update = (shown, sent) => {
    if (shown.isEqualNode(sent))
      return;
    if (shown.nodeType !== Node.ELEMENT_NODE) {
      shown.data = sent.data;
      return;
    }
    for (const name of shown.getAttributeNames().filter(name => !sent.hasAttribute(name)))
      shown.removeAttribute(name);
    for (const { name, value } of sent.attributes)
      if (shown.getAttribute(name) !== value)
        shown.setAttribute(name, value);
    patch(shown, sent);
  };

  const show = ({ id, html }) => {
    const section = document.getElementById(id);
    const template = Object.assign(document.createElement('template'), { innerHTML: html });
    localise(template.content);
    for (const details of template.content.querySelectorAll('details[id]'))
      details.open = opened.get(details.id) ?? details.open;
    patch(section, template.content);
    filter();
  };

  const offline = document.getElementById('offline');
  const signedOut = document.getElementById('signed-out');
  let source;
  let retry;

  // A page that nobody sees asks for nothing.
  const connect = () => {
    source?.close();
    clearTimeout(retry);
    if (document.hidden)
      return;
    source = new EventSource(main.dataset.live);
    source.addEventListener('section', event => show(JSON.parse(event.data)));
    source.addEventListener('gone', () => location.reload());
    source.onopen = () => { offline.hidden = signedOut.hidden = true; };
    source.onerror = async () => {
      offline.hidden = !signedOut.hidden;
      // The browser gives up after an answer that is no stream, as from a proxy while the server restarts.
      if (source.readyState !== EventSource.CLOSED)
        return;
      retry = setTimeout(connect, 5000);
      const answer = await fetch('/account', { redirect: 'manual' }).catch(() => null);
      signedOut.hidden = answer?.type !== 'opaqueredirect';
      offline.hidden = !signedOut.hidden;
    };
  };

  document.addEventListener('visibilitychange', connect);
  connect();
})();
