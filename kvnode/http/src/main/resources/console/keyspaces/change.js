// The dialogs that change a keyspace's settings and its number of shards.
import { request } from "../app/api.js";
import { html } from "../lit.js";
import { kvAdmin } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";
import { field, toggle } from "../ui/field.js";
import { count } from "../ui/format.js";
import { Forecast } from "./forecast.js";
import { SHARDS_MAX, difference, settingsError, settingsFields, settingsOf } from "./settings.js";

/** @typedef {import('../app/types.js').Keyspace} Keyspace */

export function openChange(/** @type {Keyspace} */ keyspace) {
  const { name, mode } = keyspace;
  const settings = settingsOf(keyspace);
  let { readOnly } = keyspace;
  const changed = () => {
    const { json, options } = difference(settingsOf(keyspace), settings, mode);
    return readOnly === keyspace.readOnly
      ? { json, options }
      : {
          json: { ...json, readOnly },
          options: [...options, readOnly ? "--read-only" : "--writable"],
        };
  };
  openDialog({
    title: `Change ${name}`,
    body: () => [
      settingsFields(settings, mode),
      toggle({
        label: "Read-only",
        hint: "Writes, deletions and renewals get 503. Keys still expire.",
        on: readOnly,
        onInput: (on) => (readOnly = on),
      }),
    ],
    command: () => kvAdmin("keyspaces", "set", name, ...changed().options),
    confirm: "Save",
    disabled: () =>
      changed().options.length ? settingsError(settings, mode) : "Nothing is changed yet.",
    submit: async () => {
      const { status } = await put(keyspace, changed().json);
      return `Keyspace ${name} is ${status === 202 ? "being changed" : "changed"}.`;
    },
  });
}

export function openReshard(/** @type {Keyspace} */ keyspace) {
  const { name } = keyspace;
  let shards = `${keyspace.shardsWanted}`;
  const forecast = new Forecast(keyspace);
  void forecast.ask(shards);
  openDialog({
    title: `Reshard ${name}`,
    body: () => html`
      <p>
        It has ${count(keyspace.shards, "shard")}. Shards are split or merged while clients go on
        reading and writing. One shard is enough for a few thousand writes a second.
      </p>
      ${field({
        label: "Shards",
        value: shards,
        onInput: (value) => {
          shards = value;
          void forecast.ask(value);
        },
        hint: forecast.text,
        error: forecast.refusal,
        type: "number",
        min: 1,
        max: SHARDS_MAX,
        required: true,
        autofocus: true,
      })}
    `,
    command: () => kvAdmin("shards", "set", "--keyspace", name, shards || "N"),
    confirm: "Reshard",
    submit: async () => {
      const { status } = await put(keyspace, { shards: Number(shards) });
      const wanted = count(Number(shards), "shard");
      return status === 202 ? `Resharding ${name} to ${wanted}.` : `${name} has ${wanted} already.`;
    },
  });
}

/** By its id: the name may belong to another keyspace by now. */
function put(/** @type {Keyspace} */ { id }, /** @type {object} */ json) {
  return request("PUT", `admin/keyspaces/${id}`, { json, headers: { "If-Match": "*" } });
}
