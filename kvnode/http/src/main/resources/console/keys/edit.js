// The dialogs that create and edit a key.
import { go } from "../app/route.js";
import { html, nothing } from "../lit.js";
import { openDialog } from "../ui/dialog.js";
import { field } from "../ui/field.js";
import { encodingError, keyOf, plainTextOf, shown } from "./bytes.js";
import { Change } from "./change.js";
import { reload, place as shownPlace } from "./data.js";
import { Draft } from "./draft.js";
import { lacksWrite, may } from "./grants.js";
import { addressOf, folderOf, prefixOf } from "./place.js";
import { timeLeft } from "./ttl.js";
import { fileField, valueField } from "./value-fields.js";
import { keyName, valueView } from "./value.js";

/** @typedef {import('./place.js').Place} Place */

const KEY_BYTES_MAX = 1024;

export function openNewKey(/** @type {Place} */ place) {
  const { keyspace, folder } = place;
  const draft = new Draft({ keyspace, key: prefixOf(place) });
  // A field can't hold every folder's name.
  const fixed = plainTextOf(folder) === undefined ? folder : "";
  draft.keyText = (fixed ? "" : plainTextOf(folder)) + place.search;
  const keyField = () =>
    field({
      label: "Key",
      value: draft.keyText,
      hint: fixed ? `In the folder ${shown(fixed)}` : "Slashes make folders, as in users/eu/ada.",
      error: draft.keyText && (encodingError(draft.keyText) ?? keyError(draft.change)),
      mono: true,
      required: true,
      autofocus: true,
      onInput: (text) => {
        draft.keyText = text;
        draft.change = new Change({ keyspace, key: fixed + keyOf(text) }, undefined);
      },
    });
  open(`New key in ${keyspace}`, draft, keyField, () => {
    const { key } = draft.change;
    if (shownPlace !== place || !may("read", draft.change)) return;
    go(addressOf({ keyspace, folder: folderOf(key), key }));
  });
}

export function openEdit(
  /** @type {Place} */ place,
  /** @type {import('./store.js').Stored} */ stored,
) {
  open(
    "Edit key",
    new Draft(place, stored),
    () => html`<div class="field"><span>Key</span>${keyName(place.key)}</div>`,
  );
}

/**
 * @param {string} title
 * @param {Draft} draft
 * @param {() => unknown} keyView
 * @param {() => void} [onSaved]
 */
function open(title, draft, keyView, onSaved) {
  openDialog({
    title,
    wide: true,
    body: () => html`
      ${draft.change.notices("The value may have been saved", conflictText(draft))} ${keyView()}
      ${isTtlInConflict(draft) ? ttlFields(draft) : allFields(draft)}
    `,
    command: () => (draft.change.key ? draft.command() : undefined),
    confirm: () => {
      if (isTtlInConflict(draft)) return "Set the TTL";
      if (draft.change.conflict) return draft.change.stored ? "Overwrite" : "Create again";
      return draft.original ? "Save" : "Create";
    },
    disabled: () =>
      (draft.change.key && keyError(draft.change)) ||
      ttlObstacle(draft) ||
      draft.textError ||
      draft.fileError ||
      draft.ttlError,
    hasEdits: () => draft.hasEdits,
    submit: async () => {
      const saved = draft.changesOnlyTtl ? "The TTL is changed." : "The key is saved.";
      const outcome = await draft.save().finally(reload);
      if (outcome === "open") return false;
      onSaved?.();
      return {
        done: saved,
        found: "The answer was lost, but the key now has your value.",
        unchanged: "You have changed nothing, so nothing was written.",
      }[outcome];
    },
  });
}

/** The user has changed no value, so the one that they began with must not come back. */
function isTtlInConflict(/** @type {Draft} */ draft) {
  return draft.change.conflict && !draft.writesValue;
}

function ttlObstacle(/** @type {Draft} */ draft) {
  return isTtlInConflict(draft) && !draft.change.stored ? "The key is gone." : undefined;
}

function ttlFields(/** @type {Draft} */ draft) {
  return draft.change.stored ? [storedNow(draft.change), ttlField(draft)] : nothing;
}

function allFields(/** @type {Draft} */ draft) {
  return html`<div class="key-values">${storedNow(draft.change)} ${valueField(draft)}</div>
    <div class="key-values">${ttlField(draft)} ${fileField(draft)}</div>`;
}

function keyError(/** @type {Change} */ change) {
  return change.key.length > KEY_BYTES_MAX ? "A key has at most 1,024 bytes." : lacksWrite(change);
}

/** @returns {[string, string]} */
function conflictText(/** @type {Draft} */ { change, original, writesValue }) {
  if (!change.stored)
    return ["This key is gone", "It was deleted or has expired since you read it."];
  const title = original ? "Somebody else has changed this key" : "This key exists already";
  return writesValue
    ? [title, "Compare the two values. Overwrite replaces the stored one with yours."]
    : [title, "Your TTL is not set yet. You can set it on the value below, which stays."];
}

function storedNow(/** @type {Change} */ { conflict, stored }) {
  if (!conflict || !stored) return nothing;
  return html`<div class="field">
    <span>Stored now, with ETag ${stored.etag.replaceAll('"', "")}</span>
    ${valueView(stored, "Stored now", "Text")}
  </div>`;
}

function ttlField(/** @type {Draft} */ draft) {
  if (draft.change.isLeaderless) return nothing;
  return field({
    label: "TTL",
    value: draft.ttl,
    placeholder: ttlByDefault(draft),
    error: draft.ttlError,
    hint: "As 30s, 15m or 7d, or none.",
    onInput: (ttl) => (draft.ttl = ttl.trim()),
  });
}

function ttlByDefault(/** @type {Draft} */ { change, original }) {
  if (original) {
    const { expiresAtMillis } = change.stored ?? original;
    return `Unchanged: ${expiresAtMillis === undefined ? "none" : timeLeft(expiresAtMillis)}`;
  }
  const ttl = change.settings?.defaultTtl;
  return ttl === "0s" ? "None" : `The keyspace’s default${ttl ? `: ${ttl}` : ""}`;
}
