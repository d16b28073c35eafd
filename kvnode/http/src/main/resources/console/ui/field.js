// Labelled inputs. Each redraws the page after its onInput.
import { redraw } from "../app/redraw.js";
import { html, liveValue, nothing } from "../lit.js";

/**
 * @typedef {object} Field
 * @property {string} label
 * @property {string} value
 * @property {(value: string) => unknown} onInput
 * @property {string} [hint]
 * @property {string} [error] takes the place of the hint
 * @property {boolean} [hideLabel] leaves the label to screen readers, as in a toolbar
 */

/**
 * @param {Field & { type?: string, placeholder?: string, min?: number, max?: number,
 *   required?: boolean, autofocus?: boolean, mono?: boolean }} options
 */
export function field(options) {
  return labelled(
    options,
    html`<input
      class=${options.mono ? "mono" : ""}
      type=${options.type ?? "text"}
      placeholder=${options.placeholder ?? nothing}
      min=${options.min ?? nothing}
      max=${options.max ?? nothing}
      autocomplete="off"
      spellcheck="false"
      aria-invalid=${options.error ? "true" : nothing}
      ?required=${options.required}
      ?autofocus=${options.autofocus}
      .value=${liveValue(options.value)}
      @input=${listener(options)}
    />`,
  );
}

/** @param {Field & { choices: readonly (string | { value: string, label: string })[] }} options */
export function select(options) {
  const choices = options.choices.map((each) =>
    typeof each === "string" ? { value: each, label: each } : each,
  );
  return labelled(
    options,
    html`<select @change=${listener(options)}>
      ${choices.map(
        ({ value, label }) =>
          html`<option value=${value} .selected=${liveValue(value === options.value)}>
            ${label}
          </option>`,
      )}
    </select>`,
  );
}

/** A switch, which is on or off. */
export function toggle(
  /** @type {{ label: string, hint: string, on: boolean, onInput: (on: boolean) => unknown }} */ options,
) {
  const { label, hint, on, onInput } = options;
  const change = (/** @type {{ target: HTMLInputElement }} */ event) => {
    onInput(event.target.checked);
    redraw();
  };
  return html`<label class="field toggle">
    <input type="checkbox" role="switch" .checked=${liveValue(on)} @change=${change} />
    <span>${label}</span><small>${hint}</small>
  </label>`;
}

/** Puts a label and a hint around any control. */
export function labelled(
  /** @type {Pick<Field, 'label' | 'hint' | 'error' | 'hideLabel'>} */ options,
  /** @type {unknown} */ control,
) {
  const { label, hint, error, hideLabel } = options;
  return html`<label class="field">
    <span class=${hideLabel ? "unseen" : ""}>${label}</span>${control}
    ${error || hint ? html`<small class=${error ? "danger" : ""}>${error || hint}</small>` : nothing}
  </label>`;
}

function listener(/** @type {Field} */ { onInput }) {
  return (/** @type {Event} */ event) => {
    onInput(/** @type {HTMLInputElement} */ (event.target).value);
    redraw();
  };
}
