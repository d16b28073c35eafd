import { live } from "../app/live.js";
import { redraw } from "../app/redraw.js";
import { html } from "../lit.js";
import { button } from "./button.js";
import { printable } from "./format.js";
import { toast } from "./toast.js";

/** @type {string | undefined} */
let copied;

/** Joins words to a line for a POSIX shell, with quotes where they are needed. */
export function shellWords(/** @type {(string | number)[]} */ ...words) {
  const quote = (/** @type {string} */ word) =>
    /^(?!=)[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  return words.map(String).map(quote).join(" ");
}

/** An admin command of kv that reaches this cluster, and no other. */
export function kvAdmin(/** @type {(string | number)[]} */ ...words) {
  const { before = "kv", after = "" } = live.overview?.cluster.kv ?? {};
  return `${before} ${shellWords(...words)} ${after}`.trim();
}

/**
 * The same for a command on keys. Admin ports serve keys, too.
 * @param {string} verb
 * @param {string} keyspace
 * @param {string[]} words
 */
export function kvKeys(verb, keyspace, ...words) {
  const { before = "kv", after = "" } = live.overview?.cluster.kv ?? {};
  const target = after.replace("--admin", "--endpoints");
  const where = keyspace === "default" ? [] : ["--keyspace", keyspace];
  return [before, verb, target, shellWords(...where, ...words)].filter(Boolean).join(" ");
}

export function commandLine(/** @type {string} */ command) {
  return html`<div class="command">
    <code tabindex=${command.length > 80 ? 0 : -1}>${printable(command)}</code
    >${copyButton(command)}
  </div>`;
}

export function copyButton(/** @type {string} */ text) {
  return button({
    label: copied === text ? "Copied" : "Copy",
    icon: copied === text ? "check" : "copy",
    kind: "quiet",
    small: true,
    onClick: () => copy(text),
  });
}

async function copy(/** @type {string} */ text) {
  // navigator.clipboard needs TLS or localhost, and a plain admin port may have neither.
  const isCopied = isSecureContext
    ? await navigator.clipboard.writeText(text).then(
        () => true,
        () => false,
      )
    : copyByEvent(text);
  if (!isCopied) return toast("The browser refused to copy. Select the text instead.", "warning");
  copied = text;
  redraw();
  setTimeout(() => {
    copied = undefined;
    redraw();
  }, 2000);
}

function copyByEvent(/** @type {string} */ text) {
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied;
}
