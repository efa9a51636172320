// Dialogs, keyboard shortcuts and sign-in. All text and markup come from the daemon.
import { refresh, requireElement } from './live.js';

const refreshMs = 2_000;
const noticeMs = 12_000;
/** A language model may take minutes. */
const askTimeoutMs = 600_000;
const dialog = /** @type {HTMLDialogElement} */ (requireElement('dialog'));
const notice = requireElement('#notice');
let noticeTimer = 0;
let isSending = false;
let wasSignedIn = false;
/** Reused until the daemon has responded, so that a retry does not run a command twice. */
let idempotencyKey = newIdempotencyKey();

function newIdempotencyKey() {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

function showNotice(text = '') {
  notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => notice.replaceChildren(), noticeMs);
}

/**
 * Opens a copy of the template, so that a refresh cannot change what the user approves. An anonymous user gets the
 * sign-in dialog instead.
 */
function openDialog(id = '') {
  const template = document.getElementById('sign-in') ?? document.getElementById(id);
  if (!(template instanceof HTMLTemplateElement)) return;
  showDialog(template.id, template);
}

/**
 * @param {string} ownerId id of an element; the dialog closes when that element disappears
 * @param {HTMLTemplateElement} template
 */
function showDialog(ownerId, template) {
  idempotencyKey = newIdempotencyKey();
  dialog.dataset.of = ownerId;
  dialog.replaceChildren(template.content.cloneNode(true));
  const caution = document.getElementById('caution');
  if (caution instanceof HTMLTemplateElement) dialog.prepend(caution.content.cloneNode(true));
  dialog.showModal();
}

/** @param {string} path @param {object} fields @param {string} key */
async function post(path, fields, key) {
  const headers = {
    'content-type': 'application/json',
    'accept-language': document.documentElement.lang,
    'idempotency-key': key,
    'homeostat-face': 'page',
    'homeostat-proof': localStorage.proof ?? '',
  };
  const signal = AbortSignal.timeout(path.endsWith('/page/ask') ? askTimeoutMs : 20_000);
  const response = await fetch(path, {
    method: 'POST',
    headers,
    body: JSON.stringify(fields),
    redirect: 'error',
    signal,
  });
  const { detail = response.status, hint, ...result } = await response.json();
  const error = response.ok ? '' : [detail, hint].filter(Boolean).join(' · ');
  const message = [result.message, result.approver?.text].filter(Boolean).join(' · ');
  return { ...result, message, error, isPending: response.status === 202 };
}

/** A draft takes minutes, so it is waited for in the background. @param {string} path @param {object} fields */
async function awaitDraft(path, fields, key = '') {
  const result = await post(path, fields, key).catch(() => ({ error: notice.dataset.unsure }));
  // Keep this notice until the next one, since the user may be looking elsewhere by now.
  clearTimeout(noticeTimer);
  if (result.isPending) return awaitDraft(path, fields, key);
  notice.textContent = result.error || result.message;
}

/**
 * @param {string} path
 * @param {object} fields
 * @returns {Promise<string>} the error message; empty on success
 */
async function send(path, fields) {
  try {
    const key = idempotencyKey;
    const { message, proof, dialog: markup, error, isPending, decisionId } = await post(path, fields, key);
    idempotencyKey = newIdempotencyKey();
    if (error !== '') return error;
    if (markup !== undefined) {
      showDialog('propose', templateOf(markup));
      return '';
    }
    const leavesPlan = path.endsWith('/offer-again') && /^\/(plans\/|ask)/.test(location.pathname);
    if (path.endsWith('/v1/proposals') || leavesPlan) location.assign(`/plans/${decisionId}`);
    if (proof !== undefined) localStorage.proof = proof;
    dialog.close();
    showNotice(message);
    if (isPending) awaitDraft(path, fields, key);
  } catch {
    return notice.dataset.unsure ?? '';
  }
  if (isScreen()) refresh();
  else location.replace('/');
  return '';
}

/** Shows an answer or logs. Commands stay possible meanwhile. @param {HTMLFormElement} form */
async function inquire(form) {
  if (document.getElementById('sign-in')) return openDialog();
  if (form.ariaBusy) return;
  form.ariaBusy = 'true';
  const question = new FormData(form).get('text');
  // A simulation takes a while, and the last answer would read as the answer to this question.
  if (form.id === 'ask') requireElement('#result').textContent = form.dataset.waits ?? '';
  const {
    result = '',
    dialog: markup,
    error,
  } = await post(form.action, fieldsOf(form), newIdempotencyKey()).catch(() => ({
    error: notice.dataset.unsure,
  }));
  form.ariaBusy = null;
  requireElement('[role=alert]', form).textContent = error;
  requireElement('#result').innerHTML = result;
  if (markup !== undefined) showDialog(form.id, templateOf(markup));
  else if (form.id === 'ask') history.replaceState({ question, result, proof: localStorage.proof }, '');
}

/** An answer is in no URL, so it is kept with the history entry, for the session that asked. */
function restoreAnswer() {
  const { question, result, proof } = history.state ?? {};
  const field = document.querySelector('#ask [name=text]');
  if (!(field instanceof HTMLInputElement) || result === undefined || proof !== localStorage.proof) return;
  field.value = question;
  requireElement('#result').innerHTML = result;
}

const templateOf = (innerHTML = '') => Object.assign(document.createElement('template'), { innerHTML });

const isScreen = () => !location.pathname.startsWith('/page/');

/** Runs after each refresh. */
function afterRefresh() {
  if (document.querySelector('forecast-chart')) import('./chart.js');
  if (document.getElementById('sign-in')) document.getElementById('result')?.replaceChildren();
  const isSignedIn = !document.querySelector('#sign-in, #door');
  // Signing out empties the proof.
  if (wasSignedIn && !isSignedIn && localStorage.proof) showNotice(notice.dataset.signedOut);
  wasSignedIn = isSignedIn;
  const logs = document.querySelector('#logs:not([data-read], :has([value=""]))');
  if (logs instanceof HTMLFormElement && !document.getElementById('sign-in')) {
    logs.dataset.read = '';
    inquire(logs);
  }
  const keys = document.querySelector('#keys input');
  if (keys instanceof HTMLInputElement) keys.checked = localStorage.keys !== 'off';
  const zone = document.querySelector('#zone input');
  if (zone instanceof HTMLInputElement) zone.checked = /homeostat-zone=[^;]/.test(document.cookie);
  if (dialog.open && !isSending && !document.getElementById(dialog.dataset.of ?? '')) {
    dialog.close();
    showNotice(notice.dataset.ended);
  }
  // If the session has expired, retry single sign-on once: the provider's session is usually still valid.
  const signInTemplate = document.getElementById('sign-in');
  const provider = (
    signInTemplate instanceof HTMLTemplateElement ? signInTemplate.content : requireElement('#live')
  ).querySelector('#provider');
  if (provider instanceof HTMLAnchorElement && localStorage.proof && localStorage.proof === localStorage.renews) {
    localStorage.proof = '';
    location.assign(provider.href);
  }
}

/** Signs in with the ticket from `homeostat web`. It is in the URL fragment, which never reaches a server log. */
async function redeemTicket() {
  const secret = new URLSearchParams(location.hash.slice(1)).get('ticket');
  if (secret === null) return;
  history.replaceState(null, '', location.pathname + location.search);
  showNotice(await send('/page/session', { secret }));
}

/** On a phone the map scrolls sideways, so it opens with its fault in the middle. */
function showFaultyBox() {
  const box = document.querySelector('.graph rect.sick');
  const frame = box?.closest('.scroll');
  if (!box || !frame) return;
  const [inner, outer] = [box.getBoundingClientRect(), frame.getBoundingClientRect()];
  frame.scrollLeft += (inner.left + inner.right - outer.left - outer.right) / 2;
}

function setTimeZone(useLocalZone = false) {
  const zone = useLocalZone ? new Intl.DateTimeFormat().resolvedOptions().timeZone : '';
  // biome-ignore lint/suspicious/noDocumentCookie: cookieStore needs TLS
  document.cookie = `homeostat-zone=${zone}; path=/; max-age=${365 * 86_400}; samesite=lax`;
  location.reload();
}

function scheduleRefresh() {
  setTimeout(() => refresh().finally(scheduleRefresh), refreshMs);
}

document.addEventListener('click', ({ target }) => {
  if (!(target instanceof Element)) return;
  const button = target.closest('button');
  if (button?.dataset.opens) openDialog(button.dataset.opens);
  if (button?.hasAttribute('data-closes')) dialog.close();
  if (target.matches('#keys input')) localStorage.keys = target.matches(':checked') ? 'on' : 'off';
  if (target.matches('#zone input')) setTimeZone(target.matches(':checked'));
});

document.addEventListener('submit', async (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (form.method !== 'post') return;
  event.preventDefault();
  if (form.matches('.inquiry')) return inquire(form);
  if (isSending) return;
  const isRehearsal = form.id === 'propose';
  if ((isRehearsal || form.id.startsWith('again-')) && document.getElementById('sign-in')) return openDialog();
  isSending = true;
  const error = await send(form.action, fieldsOf(form));
  isSending = false;
  const alert = form.querySelector('[role=alert]');
  if (alert || error !== '') (alert ?? notice).textContent = error;
  if (error === '' && !isRehearsal) form.reset();
});

/** Each field named `steps` holds one step of a proposal, or nothing. @param {HTMLFormElement} form */
function fieldsOf(form) {
  const data = new FormData(form);
  const steps = data.getAll('steps').flatMap((step) => (step ? JSON.parse(decodeURIComponent(String(step))) : []));
  const now = data.get('now') === 'true';
  return { ...Object.fromEntries(data), ...(data.has('steps') && { steps }), ...(data.has('now') && { now }) };
}

document.addEventListener('keydown', (event) => {
  const isTyping = dialog.open || event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement;
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey || localStorage.keys === 'off') return;
  // With a Hangul keyboard layout, A arrives as ㅁ, so fall back to the physical key.
  const key = /^[ -~]$/.test(event.key) ? event.key.toUpperCase() : event.code.replace('Key', '');
  const shortcutTarget = key && document.querySelector(`[aria-keyshortcuts="${CSS.escape(key)}"]`);
  if (!(shortcutTarget instanceof HTMLElement)) return;
  event.preventDefault();
  // The keys belong to the first card. Someone who is on another card is only taken there.
  const [from, to] = [document.activeElement?.closest('article'), shortcutTarget.closest('article')];
  shortcutTarget.focus();
  if (!from || !to || from === to) shortcutTarget.click();
});

const signInRedirect = document.getElementById('arrived');
if (signInRedirect instanceof HTMLAnchorElement) {
  localStorage.proof = signInRedirect.dataset.proof;
  localStorage.renews = signInRedirect.dataset.proof;
  location.replace(signInRedirect.href);
} else if (isScreen()) {
  document.addEventListener('refreshed', afterRefresh);
  document.addEventListener('visibilitychange', () => document.hidden || refresh());
  addEventListener('hashchange', redeemTicket);
  restoreAnswer();
  showFaultyBox();
  redeemTicket().then(afterRefresh).finally(scheduleRefresh);
}
