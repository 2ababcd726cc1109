// @ts-check
// Delivers each edit of the designer to the server, and shows whether the draft is saved and whether it is live.

/**
 * @typedef {{ model: object, publish: boolean }} Edit
 * @typedef {{ definitionId: string, isPublished: boolean, version?: number }} Version
 * @typedef {{ version: number, createdAt: string, isPublished: boolean, isLatest: boolean }} HistoryRow
 *
 * @typedef {object} Studio
 * @property {typeof fetch} send Goes past the changes that the page makes to Studio's requests.
 * @property {(url: string, body: object, headers?: Record<string, string>) => Promise<Response>} post
 * @property {(name: string, members: object, ...content: (Node | string)[]) => HTMLElement} make
 * @property {(title: string, content: Node[], ...buttons: (Node | string)[]) => Promise<string>} ask
 * @property {(title: string, lines: string[]) => Promise<string>} tell
 * @property {(response: Response) => Promise<string[]>} faults
 * @property {(ids: string[]) => void} mark Frames these steps on the canvas.
 * @property {() => string | null} editedId
 */

const definitionsUrl = '/elsa/api/workflow-definitions';
const changedMark = 'elsa-workflow-definition-editor .mud-toolbar .mud-badge-dot:not(.mud-theme-success)';
const retryPause = 2000;
const main = /** @type {HTMLElement} */ (document.querySelector('main.studio'));

/** An edit stays in this tab's storage until the server has it, so it survives a reload and a new login. */
const undelivered = {
  /** @type {(id: string) => { model: object, revision: string } | null} */
  get: id => JSON.parse(sessionStorage.getItem(`unsaved ${id}`) ?? 'null'),
  /** @type {(id: string, model: object, revision?: string) => void} */
  set: (id, model, revision) => sessionStorage.setItem(`unsaved ${id}`, JSON.stringify({ model, revision })),
  /** @type {(id: string) => void} */
  delete: id => sessionStorage.removeItem(`unsaved ${id}`),
};

export class Drafts {
  #studio;
  #line;
  #status;
  #login;

  /**
   * By workflow: the draft on which this editor works. The server refuses a save that is based on an older one.
   * @type {Map<string, string>}
   */
  #revisions = new Map();

  /** @type {Promise<unknown>} */
  #deliveries = Promise.resolve();
  #waitingSaves = 0;
  #isReloading = false;

  /** @type {'login' | 'server' | null} */
  #obstacle = null;

  /** @type {{ definitionId: string, isPublished: boolean, live: number | null } | null} */
  #shown = null;

  /** @param {Studio} studio */
  constructor(studio) {
    const { make } = this.#studio = studio;
    this.#status = make('span', { role: 'status' });
    this.#login = make('a', { href: '/login', target: '_blank' }, 'Log in');
    const versions = make('button', { onclick: () => this.#offerVersions() }, 'Versions…');
    this.#line = make('p', { className: 'save-state' }, this.#status, ' ', this.#login, ' ', versions);

    addEventListener('beforeunload', event => this.#hasUnsavedEdits() && event.preventDefault());
    new MutationObserver(() => this.#showState()).observe(main, { childList: true, subtree: true, attributeFilter: ['class'] });
  }

  /** @param {string} id */
  knows(id) {
    return this.#revisions.has(id);
  }

  forget() {
    this.#revisions.clear();
    this.#shown = null;
  }

  mayLeave() {
    return !this.#hasUnsavedEdits() || confirm('Your last edits are not saved. Leave anyway?');
  }

  /**
   * Studio reads the workflow only after the edits of an earlier visit are saved.
   * @param {string} id
   * @param {() => Promise<Response>} read
   */
  async load(id, read) {
    const earlier = undelivered.get(id);
    if (earlier) {
      this.#revisions.set(id, earlier.revision);
      await this.save(id, { model: earlier.model, publish: false });
    }

    const response = await read();
    if (response.ok)
      await this.noteStored(response);
    return response;
  }

  /**
   * @param {string} id
   * @param {Edit} edit
   */
  save(id, edit, query = '') {
    undelivered.set(id, edit.model, this.#revisions.get(id));
    this.#waitingSaves++;
    this.#showState();

    const delivery = this.#deliveries.then(async () => {
      const response = await this.#deliver(id, edit, query);

      // A draft that cannot be published is stored all the same, and the answer has its revision.
      if (--this.#waitingSaves === 0 && (response.ok || response.headers.has('ETag')))
        undelivered.delete(id);
      else
        undelivered.set(id, undelivered.get(id)?.model ?? edit.model, this.#revisions.get(id));
      this.#showState();
      return response;
    });
    this.#deliveries = delivery;
    return delivery;
  }

  /**
   * A version goes live only after the person has read its warnings.
   * @param {string} id
   * @param {Edit} edit
   * @returns {Promise<{ response: Response, read: string[] }>}
   */
  async publish(id, edit) {
    const { make, ask, mark } = this.#studio;
    const response = await this.save(id, edit, '?warnings=refuse');
    const { warnings, stops = [], steps = [] } = response.status === 400 ? await response.clone().json() : {};
    if (!warnings)
      return { response, read: [] };

    mark(steps);
    const read = [...warnings, ...stops];
    const buttons = [make('button', {}, 'Cancel'), ' ', make('button', { value: 'publish' }, 'Publish anyway')];
    if (await ask('Publish in spite of these warnings?', read.map(line => make('p', {}, line)), ...buttons) === 'publish')
      return { response: await this.save(id, edit), read };

    this.noteVersion({ definitionId: id, isPublished: false });
    return { response: Response.json({ errors: { generalErrors: ['The workflow was not published'] } }, { status: 400 }), read };
  }

  /** @param {Response} response It has a whole workflow. */
  async noteStored(response) {
    const stored = await response.clone().json();
    const revision = response.headers.get('ETag');
    if (revision)
      this.#revisions.set(stored.definitionId, revision);
    this.noteVersion(stored);
  }

  /** @param {Version} stored */
  async noteVersion({ definitionId, version, isPublished }) {
    if (definitionId !== this.#studio.editedId())
      return;

    let live = isPublished ? version : this.#shown?.live;
    const isRetracted = !isPublished && live === version;
    if (live === undefined || isRetracted)
      live = await this.#liveVersion(definitionId);
    this.#shown = { definitionId, isPublished, live };
    this.#showState();
  }

  /**
   * @param {string} id
   * @returns {Promise<never>}
   */
  reloadEditor(id) {
    undelivered.delete(id);
    this.#isReloading = true;
    location.reload();
    return new Promise(() => {});
  }

  /**
   * @param {string} id
   * @returns {Promise<number | null>}
   */
  #liveVersion(id) {
    return this.#studio.send(`${definitionsUrl}/by-definition-id/${encodeURIComponent(id)}?versionOptions=Published`)
      .then(answer => answer.json())
      .then(published => published.version ?? null, () => null);
  }

  /**
   * Repeats the save until the server has taken or refused it.
   * @param {string} id
   * @param {Edit} edit
   * @param {string} query
   * @returns {Promise<Response>}
   */
  async #deliver(id, edit, query) {
    const base = this.#revisions.get(id);
    const response = await this.#studio.post(definitionsUrl + query, edit, base ? { 'If-Match': base } : {}).catch(() => null);
    if (!response || response.status === 401 || response.status >= 500) {
      this.#obstacle = response?.status === 401 ? 'login' : 'server';
      this.#showState();
      await new Promise(done => setTimeout(done, retryPause));
      return this.#deliver(id, edit, query);
    }

    this.#obstacle = null;
    if (response.status === 412)
      return this.#settleConflict(id, edit);

    const revision = response.headers.get('ETag');
    if (revision)
      this.#revisions.set(id, revision);
    return response;
  }

  /**
   * @param {string} id
   * @param {Edit} edit
   * @returns {Promise<Response>}
   */
  async #settleConflict(id, edit) {
    const { make, ask } = this.#studio;
    const text = 'Choose the draft with which you continue. The other one stays in the history, as a version of its own.';
    const buttons = [make('button', { value: 'draft' }, 'Keep mine'), ' ', make('button', { value: 'latest' }, 'Take theirs')];
    const choice = await ask('Somebody else has changed this workflow', [make('p', {}, text)], ...buttons);
    if (!choice)
      return this.#settleConflict(id, edit);
    if (choice === 'draft')
      return this.#deliver(id, { model: edit.model, publish: false }, '?keep=draft');

    const newest = undelivered.get(id)?.model ?? edit.model;
    const response = await this.#deliver(id, { model: newest, publish: false }, '?keep=latest');
    return response.ok ? this.reloadEditor(id) : response;
  }

  async #offerVersions() {
    const { send, make, ask, tell, faults, editedId } = this.#studio;
    const url = `${definitionsUrl}/${encodeURIComponent(editedId() ?? '')}`;
    const answer = await send(`${url}/versions`);
    if (!answer.ok)
      return void tell('The versions cannot be read', await faults(answer));

    /** @param {HistoryRow} row */
    const rowOf = ({ version, createdAt, isPublished, isLatest }) => {
      const time = new Date(createdAt).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
      const end = isPublished || isLatest
        ? make('em', {}, isPublished ? 'live' : 'draft')
        : make('button', { value: version }, `Return to version ${version}`);
      return make('p', { className: 'version' }, make('span', {}, `Version ${version}, ${time}`), end);
    };
    const about = make('p', {}, 'A return makes a copy of that version, and new runs use it at once. Your draft stays in the history.');
    const version = await ask('Versions', [about, ...(await answer.json()).map(rowOf)], make('button', { autofocus: true }, 'Close'));
    if (version && this.mayLeave())
      await fetch(`${url}/revert/${version}`, { method: 'POST' });
  }

  #hasUnsavedEdits() {
    const id = this.#studio.editedId();
    if (id === null || this.#isReloading)
      return false;
    return this.#waitingSaves > 0 || undelivered.get(id) !== null || main.querySelector(changedMark) !== null;
  }

  #stateText() {
    if (this.#obstacle === 'login')
      return 'Not saved: your sign-in has ended.';
    if (this.#obstacle === 'server')
      return 'Not saved: the server does not answer. Trying again…';
    if (this.#hasUnsavedEdits())
      return this.#waitingSaves > 0 ? 'Saving…' : 'Not saved yet.';
    if (!this.#shown?.live)
      return 'Saved as a draft. No version is live.';

    const { live, isPublished } = this.#shown;
    return isPublished ? `Saved. Version ${live} is live.` : `Saved as a draft. It differs from version ${live}, which is live.`;
  }

  #showState() {
    if (this.#studio.editedId() === null || (!this.#shown && !this.#obstacle))
      return this.#line.remove();

    const text = this.#stateText();
    if (this.#status.textContent !== text)
      this.#status.textContent = text;
    this.#login.hidden = this.#obstacle !== 'login';
    this.#line.classList.toggle('failing', this.#obstacle !== null);
    if (!this.#line.isConnected)
      main.append(this.#line);
  }
}
