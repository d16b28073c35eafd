import { asProblem, request } from "../app/api.js";
import { html } from "../lit.js";
import { kvAdmin } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";
import { field, select } from "../ui/field.js";
import {
  KEYSPACE_NAME,
  SHARDS_MAX,
  difference,
  settingsError,
  settingsFields,
  settingsOf,
} from "./settings.js";

const NAME_FORM = "Up to 63 of a-z, 0-9 and -, beginning with a letter.";
const MODES = [
  { value: "raft", label: "Raft: conditions, TTLs and watches" },
  { value: "leaderless", label: "Leaderless: the last write wins" },
];

/** Engine and replicas begin as those of the keyspace default, as with kv. */
export function openCreate(/** @type {import('../app/types.js').Overview} */ overview) {
  const first = overview.keyspaces.find(({ name }) => name === "default") ?? overview.keyspaces[0];
  const usual = {
    mode: "raft",
    engine: first.engine,
    replicas: `${first.replicationFactor}`,
    shards: "",
  };
  const form = { name: "", ...usual };
  const settings = settingsOf();
  const bound = (/** @type {keyof typeof form} */ name) => ({
    value: form[name],
    onInput: (/** @type {string} */ value) => (form[name] = value.trim()),
  });
  const taken = new Set(overview.keyspaces.map(({ name }) => name));
  const nameError = () => {
    if (taken.has(form.name)) return "A keyspace has this name already. Choose another one.";
    return form.name && !KEYSPACE_NAME.test(form.name) ? NAME_FORM : undefined;
  };
  const oddNumbers = overview.nodes
    .map((_, index) => `${index + 1}`)
    .filter((_, index) => index % 2 === 0);
  const changed = () => difference(settingsOf(), settings, form.mode);
  openDialog({
    title: "New keyspace",
    body: () => html`
      ${field({ label: "Name", ...bound("name"), hint: NAME_FORM, error: nameError(), required: true, autofocus: true })}
      ${select({ label: "Mode", ...bound("mode"), choices: MODES, hint: "Mode and engine can’t be changed later." })}
      <div class="pair">
        ${select({ label: "Engine", ...bound("engine"), choices: ["rocksdb", "lmdb", "leveldb", "memory"] })}
        ${select({ label: "Replicas", ...bound("replicas"), choices: [...new Set([...oddNumbers, usual.replicas])] })}
        ${field({
          label: "Shards",
          ...bound("shards"),
          type: "number",
          min: 1,
          max: SHARDS_MAX,
          placeholder: form.mode === "raft" ? "1" : "16",
        })}
      </div>
      ${settingsFields(settings, form.mode)}
    `,
    command: () => {
      const options = Object.entries(usual).flatMap(([name, value]) => {
        const chosen = form[/** @type {keyof typeof usual} */ (name)];
        return chosen === value ? [] : [`--${name}`, chosen];
      });
      const name = KEYSPACE_NAME.test(form.name) ? form.name : "NAME";
      return kvAdmin("keyspaces", "create", name, ...options, ...changed().options);
    },
    confirm: "Create",
    disabled: () => nameError() ?? settingsError(settings, form.mode),
    submit: async () => {
      const { name, mode, engine, replicas, shards } = form;
      const numbers = {
        replicationFactor: Number(replicas),
        shards: shards ? Number(shards) : undefined,
      };
      const json = { mode, engine, ...numbers, ...changed().json };
      const headers = { "If-None-Match": "*" };
      try {
        const { status } = await request("PUT", `admin/keyspaces/${name}`, { json, headers });
        return `Keyspace ${name} is ${status === 202 ? "being created" : "created"}.`;
      } catch (caught) {
        if (asProblem(caught).status !== 412) throw caught;
        taken.add(name); // somebody else has created it since the dialog was opened
        return false;
      }
    },
  });
}
