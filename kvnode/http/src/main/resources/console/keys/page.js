// The page Keys: a list by folders, and beside it the open key.
import { live } from "../app/live.js";
import { afterRedraw, redraw } from "../app/redraw.js";
import { go, replace } from "../app/route.js";
import { KEYSPACE_NAME } from "../keyspaces/settings.js";
import { html, nothing } from "../lit.js";
import { button } from "../ui/button.js";
import { field, select } from "../ui/field.js";
import { empty } from "../ui/states.js";
import { moveTo, place as shownPlace } from "./data.js";
import { detailView } from "./detail.js";
import { openNewKey } from "./edit.js";
import { lacksAnyWrite } from "./grants.js";
import { listView } from "./list.js";
import { addressOf, placeOf } from "./place.js";

/** @typedef {import('./place.js').Place} Place */

/** @type {import('../app/frame.js').Page} */
export const keysPage = {
  path: "keys",
  title: "Keys",
  icon: "key",
  view: (route) => view(shownPlace ?? placeOf(route)),
  enter: (route) => enter(placeOf(route)),
  leave: () => moveTo(undefined),
};

/** Whether the keyspace of the present address refuses all requests here. */
let isElsewhere = false;

function enter(/** @type {Place} */ place) {
  const before = shownPlace;
  const isTyping = document.activeElement?.closest(".key-search");
  isElsewhere = isServedElsewhere(place.keyspace);
  moveTo(KEYSPACE_NAME.test(place.keyspace) && !isElsewhere ? place : undefined);
  if (before && !isTyping) afterRedraw(() => followWithFocus(before, place));
}

/** A request for such a keyspace would fail, and an idle cluster would then warn of failures. */
function isServedElsewhere(/** @type {string} */ name) {
  const { keyspaces = [], standbys = [] } = live.overview ?? {};
  const holder = keyspaces.find((keyspace) => keyspace.name === name);
  return holder ? holder.phase === "retired" : standbys.some((standby) => standby.name === name);
}

/** The link that was used may be gone or hidden now, and the keyboard would begin at the top. */
function followWithFocus(/** @type {Place} */ before, /** @type {Place} */ place) {
  const links = [...document.querySelectorAll(".key-rows a")];
  const target = place.key
    ? document.querySelector(".key-detail h2")
    : (links.find((link) => link.getAttribute("href") === addressOf(before)) ??
      document.querySelector(".key-list h2"));
  if (target instanceof HTMLElement) target.focus();
}

function view(/** @type {Place} */ place) {
  if (isElsewhere !== isServedElsewhere(place.keyspace)) {
    // A switch has happened, or the first overview has come.
    queueMicrotask(() => {
      enter(place);
      redraw();
    });
  }
  if (!KEYSPACE_NAME.test(place.keyspace)) {
    const text = "A name has a-z, 0-9 and -, and begins with a letter.";
    return html`${toolbar(place)}
      <div class="card">${empty({ icon: "keyspaces", title: "No such keyspace", text })}</div>`;
  }
  if (isElsewhere) {
    const text =
      "Here it is a standby, or was retired for one. Use the console of the cluster that serves it.";
    return html`${toolbar(place)}
      <div class="card">
        ${empty({ icon: "keyspaces", title: "This keyspace isn’t served here", text })}
      </div>`;
  }
  return html`${toolbar(place)}
    <div class="key-panes">${listView(place)} ${place.key ? detailView(place) : nothing}</div>`;
}

function toolbar(/** @type {Place} */ place) {
  return html`<div class="key-tools">
    <div class="key-search" role="search">
      ${keyspaceField(place.keyspace)}
      ${field({
        label: "Search by prefix",
        type: "search",
        placeholder: place.folder ? "In this folder" : "users/",
        value: place.search,
        onInput: (search) => replace(addressOf({ ...place, search, key: "" })),
      })}
    </div>
    ${button({
      label: "New key",
      icon: "plus",
      kind: "primary",
      disabled:
        KEYSPACE_NAME.test(place.keyspace) && !isElsewhere
          ? lacksAnyWrite(place.keyspace)
          : "Choose a keyspace first.",
      onClick: () => openNewKey(place),
    })}
  </div>`;
}

function keyspaceField(/** @type {string} */ value) {
  const onInput = (/** @type {string} */ keyspace) => go(addressOf({ keyspace }));
  if (!live.overview && live.problem) {
    // Only a user with an admin level may list keyspaces.
    return html`<label class="field">
      <span>Keyspace</span>
      <input
        .value=${value}
        autocapitalize="off"
        spellcheck="false"
        @change=${(/** @type {{ target: HTMLInputElement }} */ event) => onInput(event.target.value)}
      />
    </label>`;
  }
  const names = (live.overview?.keyspaces ?? []).map((keyspace) => keyspace.name);
  const choices = [...new Set([...names.filter((name) => KEYSPACE_NAME.test(name)), value])].sort();
  return select({ label: "Keyspace", value, choices, onInput });
}
