// One page of the keys and folders in a folder.
import { html, nothing, repeat } from "../lit.js";
import { button } from "../ui/button.js";
import { clipped } from "../ui/content.js";
import { bytes, count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { empty, failed, loading } from "../ui/states.js";
import { shown } from "./bytes.js";
import { cursors, listing, reload, turnTo } from "./data.js";
import { deletePrefixButton } from "./delete-prefix.js";
import { granted, may } from "./grants.js";
import { addressOf, addressOfPrefix, prefixOf } from "./place.js";
import { timeLeft } from "./ttl.js";

/** @typedef {import('./place.js').Place} Place */

const CRUMBS_MAX = 4;

export function listView(/** @type {Place} */ place) {
  const isAllowed = may("read", { ...place, key: prefixOf(place) });
  return html`<section class="card key-list" aria-label="List of keys" aria-busy=${listing.busy}>
    <header>
      ${crumbs(place)} ${isAllowed ? deletePrefixButton(place) : nothing}
      ${button({ label: "Reload", icon: "refresh", kind: "icon", onClick: reload })}
    </header>
    ${isAllowed ? content(place) : grantsView(place)}
  </section>`;
}

function crumbs(/** @type {Place} */ { keyspace, folder }) {
  const names = folder.match(/[^/]*\/|[^/]+$/g) ?? [];
  const all = [keyspace, ...names.map((name) => shown(name.replace(/(?<=[^])\/$/, "")))].map(
    (name, depth) => ({ name, folder: names.slice(0, depth).join("") }),
  );
  if (all.length > CRUMBS_MAX) {
    const hidden = all.splice(1, all.length - CRUMBS_MAX + 1);
    all.splice(1, 0, { name: "…", folder: hidden[hidden.length - 1].folder });
  }
  return html`<nav class="crumbs" aria-label="Folders">
    ${all.map((crumb) =>
      crumb.folder === folder
        ? html`<h2 tabindex="-1">${clipped(crumb.name)}</h2>`
        : html`${link(addressOf({ keyspace, folder: crumb.folder }), crumb.name)}${icon("next")}`,
    )}
  </nav>`;
}

/** A name of blanks would leave a link without a name. */
function link(/** @type {string} */ address, /** @type {string} */ name) {
  return html`<a href=${address}>${clipped(visible(name))}</a>`;
}

function visible(/** @type {string} */ name) {
  return name.replace(/^\s+|\s+$/g, (blanks) => "␣".repeat(blanks.length));
}

function content(/** @type {Place} */ place) {
  if (listing.problem) return failed(listing.problem, reload);
  if (!listing.value) return loading();
  const { rows, cursor } = listing.value;
  if (rows.length === 0 && !cursor && cursors.length === 0) return nothingFound(place);
  return html`<ul class="key-rows">
      ${repeat(
        rows,
        (row) => row.key,
        (row) => rowView(place, row),
      )}
    </ul>
    ${footer(rows, cursor)}`;
}

function rowView(/** @type {Place} */ place, /** @type {import('./store.js').Row} */ row) {
  const { keyspace, folder } = place;
  const { key, isFolder, expiresAtMillis } = row;
  const name = key === folder ? html`<i>the key of this folder</i>` : undefined;
  return html`<li>
    <a
      href=${addressOf(isFolder ? { keyspace, folder: key } : { ...place, key })}
      class=${isFolder ? "folder" : ""}
      aria-current=${!isFolder && key === place.key ? "true" : nothing}
    >
      ${icon(isFolder ? "folder" : "file")}
      ${name ?? html`<bdi>${visible(shown(key.slice(folder.length)))}</bdi>`}
      ${
        expiresAtMillis === undefined
          ? nothing
          : html`<small
              >${icon("clock")}<span class="unseen">TTL</span>${timeLeft(expiresAtMillis)}</small
            >`
      }
      ${isFolder ? icon("next") : html`<small class="size">${bytes(row.bytes ?? 0)}</small>`}
    </a>
  </li>`;
}

function footer(
  /** @type {import('./store.js').Row[]} */ rows,
  /** @type {string | undefined} */ cursor,
) {
  const folders = rows.filter((row) => row.isFolder).length;
  const keys = rows.length - folders;
  const summary =
    [folders && count(folders, "folder"), keys && count(keys, "key")].filter(Boolean).join(", ") ||
    (cursor ? "nothing so far; the next page may have more" : "no more keys");
  const turn = (
    /** @type {string} */ label,
    /** @type {string[] | undefined} */ to,
    /** @type {string} */ end,
  ) =>
    button({
      label,
      small: true,
      disabled: to ? undefined : `This is the ${end} page.`,
      onClick: () => {
        if (!to || listing.busy) return;
        turnTo(to);
        scrollTo(0, 0);
      },
    });
  const isPaged = cursor || cursors.length > 0;
  return html`<footer class="row">
    <small role="status"
      >${isPaged && !listing.busy ? `Page ${cursors.length + 1}: ` : ""}${summary}</small
    >
    ${
      isPaged
        ? html`<div class="row end">
            ${turn("Previous", cursors.length ? cursors.slice(0, -1) : undefined, "first")}
            ${turn("Next", cursor ? [...cursors, cursor] : undefined, "last")}
          </div>`
        : nothing
    }
  </footer>`;
}

function nothingFound(/** @type {Place} */ { folder, search }) {
  if (search) {
    const text = "The search finds the beginning of a key, and upper and lower case differ.";
    return empty({ icon: "search", title: "No key begins with this", text });
  }
  return folder
    ? empty({
        icon: "folder",
        title: "This folder is empty",
        text: "A folder is only the part of a key up to a slash, so it goes with its last key.",
      })
    : empty({
        icon: "key",
        title: "No keys yet",
        text: "Write the first one with “New key”. Slashes in a key make folders.",
      });
}

/** A node refuses a scan beyond a grant and never filters it, so the grants stand in for it. */
function grantsView(/** @type {Place} */ { keyspace }) {
  const grants = granted("read", keyspace);
  const text = grants.length
    ? "Your grants let you read these:"
    : "None of your grants allows reading keys. An admin level alone gives no access to them.";
  return html`${empty({ icon: "lock", title: "You may not list these keys", text })}
  ${
    grants.length
      ? html`<ul class="key-rows grants">
          ${grants.map(grantView)}
        </ul>`
      : nothing
  }`;
}

function grantView(/** @type {{ keyspace: string, prefix: string }} */ { keyspace, prefix }) {
  return html`<li>
    <a class="folder" href=${addressOfPrefix(keyspace, prefix)}>
      ${icon("folder")}${clipped(shown(prefix) || "all keys")}<small>in ${keyspace}</small>
      ${icon("next")}
    </a>
  </li>`;
}
