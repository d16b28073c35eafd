// The one modal dialog. It asks before a change, and shows the command that does the same.
import { asProblem } from "../app/api.js";
import { refresh } from "../app/live.js";
import { afterRedraw, redraw } from "../app/redraw.js";
import { html, keyed, nothing } from "../lit.js";
import { button } from "./button.js";
import { commandLine } from "./command.js";
import { problemNotice } from "./states.js";
import { toast, toastsView } from "./toast.js";

/**
 * The functions run at each redraw, so they follow what the user types.
 * @typedef {object} Dialog
 * @property {string} title
 * @property {() => unknown} body
 * @property {() => string | undefined} [command]
 * @property {string | (() => string)} confirm the label of the main button
 * @property {() => string | undefined} [disabled] why the main button doesn't work yet
 * @property {() => Promise<string | false | void>} submit returns the text of a toast, or false to
 *   stay open. A Problem that it throws is shown in the dialog
 * @property {() => boolean} [hasEdits] whether Esc must ask before it closes the dialog
 * @property {() => void} [onClose]
 * @property {boolean} [danger]
 * @property {boolean} [wide]
 */

/**
 * @typedef {object} Opened
 * @property {Dialog} dialog
 * @property {boolean} busy
 * @property {boolean} [asksToDiscard]
 * @property {Element | null} [lastFocused] before that question
 * @property {import('../app/api.js').Problem} [problem]
 */

/** @type {Opened | undefined} */
let opened;

export function openDialog(/** @type {Dialog} */ dialog) {
  closeDialog();
  opened = { dialog, busy: false };
  afterRedraw(() => document.querySelector("dialog")?.showModal());
}

export function closeDialog() {
  // close() gives the focus back to the button that opened the dialog.
  document.querySelector("dialog")?.close();
  opened?.dialog.onClose?.();
  opened = undefined;
  redraw();
}

export function dialogView() {
  return opened ? keyed(opened, view(opened)) : nothing;
}

function view(/** @type {Opened} */ state) {
  const { dialog, busy, problem } = state;
  const command = dialog.command?.();
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    if (!state.asksToDiscard) void submit(state);
  };
  // Browsers let a page refuse `cancel` only once in a row, so Esc is caught before that event.
  const onKey = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "Escape" && !event.isComposing) onCancel(event);
  };
  const onCancel = (/** @type {Event} */ event) => {
    // A file field sends `cancel` too, when its chooser is closed.
    const isOfField = event.type === "cancel" && event.target !== event.currentTarget;
    if (isOfField || !dialog.hasEdits?.()) return;
    event.preventDefault();
    toggleQuestion(state);
  };
  return html`<dialog
    class=${dialog.wide ? "wide" : ""}
    aria-labelledby="dialog-title"
    @keydown=${onKey}
    @cancel=${onCancel}
    @close=${() => opened === state && closeDialog()}
  >
    <form @submit=${onSubmit} aria-busy=${busy}>
      <h2 id="dialog-title">${dialog.title}</h2>
      <div class="stack">
        ${dialog.body()}
        ${problem ? html`<div class="problem">${problemNotice(problem)}</div>` : nothing}
        ${
          command
            ? html`<div class="field">
                <small>The same as a command</small>${commandLine(command)}
              </div>`
            : nothing
        }
      </div>
      <footer>${state.asksToDiscard ? question(state) : buttons(state)}</footer>
    </form>
    ${/* those of the page lie behind the dialog */ toastsView()}
  </dialog>`;
}

function buttons(/** @type {Opened} */ { dialog, busy }) {
  return html`${button({ label: "Cancel", onClick: closeDialog })}
  ${button({
    label: typeof dialog.confirm === "string" ? dialog.confirm : dialog.confirm(),
    kind: dialog.danger ? "danger" : "primary",
    disabled: busy ? "The request is on its way." : dialog.disabled?.(),
    submit: true,
  })}`;
}

function question(/** @type {Opened} */ state) {
  return html`<strong role="alert">Discard your changes?</strong>
    ${button({ label: "Keep editing", onClick: () => toggleQuestion(state) })}
    ${button({ label: "Discard", kind: "danger", onClick: closeDialog })}`;
}

/** The focus goes to the harmless answer, and afterwards back to where the user was typing. */
function toggleQuestion(/** @type {Opened} */ state) {
  state.asksToDiscard = !state.asksToDiscard;
  if (state.asksToDiscard) state.lastFocused = document.activeElement;
  afterRedraw(() => {
    const returns = !state.asksToDiscard && state.lastFocused?.isConnected;
    const next = returns ? state.lastFocused : document.querySelector("dialog footer button");
    if (next instanceof HTMLElement) next.focus();
  });
}

async function submit(/** @type {Opened} */ state) {
  state.busy = true;
  state.problem = undefined;
  redraw();
  try {
    const result = await state.dialog.submit();
    if (result !== false && opened === state) closeDialog();
    if (result) toast(result);
  } catch (caught) {
    state.problem = asProblem(caught);
    // Closing the dialog doesn't take the request back, so its outcome is still told.
    const outcome = state.problem.unknown ? "the outcome is unknown" : state.problem.title;
    if (opened !== state) toast(`${state.dialog.title}: ${outcome}`, "danger");
    afterRedraw(() =>
      document.querySelector("dialog .problem")?.scrollIntoView({ block: "center" }),
    );
  } finally {
    state.busy = false;
    redraw();
    void refresh();
  }
}
