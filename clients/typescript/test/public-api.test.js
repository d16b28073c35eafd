// Compares the declarations that the package exports with public-api.txt. RECORD=1 adds new members to that list.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const LIST = new URL("public-api.txt", import.meta.url);

/** One line for each member of a class or an interface, each alternative of a type, and each function. */
function declaredMembers() {
  using folder = mkdtempDisposableSync(join(tmpdir(), "kvorum"));
  execFileSync("npx", ["tsc", "--emitDeclarationOnly", "--outDir", folder.path], {
    cwd: join(import.meta.dirname, ".."),
  });
  const read = (file) => readFileSync(join(folder.path, file), "utf8").replace(/^\s*\/\*\*[^]*?\*\/\s*?\n/gm, "");
  const exported = new Set(
    ["index", "keyv", "express-session"].flatMap((name) => read(`${name}.d.ts`).match(/(?<=^export .*)\w+/gm)),
  );
  const declarations = readdirSync(folder.path).flatMap((file) =>
    read(file).split(/^(?=\S.*(?:class|interface|type|function|const) |export )/m),
  );
  return declarations.flatMap((text) => {
    const [head, kind, name] = /^export (?:declare )?(class|interface|type|function) (\w+).*/.exec(text) ?? [];
    if (!exported.has(name)) return [];
    const inOneLine = text
      .replace(/^export (declare )?\w+ /, "")
      .replace(/\s+/g, " ")
      .trim()
      .replace(/;$/, "");
    if (kind === "function") return [inOneLine];
    if (kind === "type")
      return inOneLine
        .replace(/^\w+ = /, "")
        .split(/ \| (?![^{]*\})/)
        .map((choice) => `${name}${/op: "(\w+)"/.exec(choice)?.[1].replace(/^/, ".") ?? ""}: ${choice}`);
    const members = text
      .matchAll(/^ {4}(?!#|private)(?:readonly |get )?(.*);$/gm)
      .map(([, member]) => `${name}.${member.replace(/^\w+(?=[(<?])/, "$&: ")}`);
    return [head.replace(/^export (declare )?| \{$/g, ""), ...members];
  });
}

test("the public API has exactly the recorded members", () => {
  const declared = new Set(declaredMembers());
  let recorded = new Set(readFileSync(LIST, "utf8").split("\n").filter(Boolean));
  if (process.env.RECORD) {
    recorded = recorded.union(declared);
    writeFileSync(LIST, `${[...recorded].toSorted((a, b) => (a < b ? -1 : 1)).join("\n")}\n`);
  }
  assert.deepEqual([...recorded.difference(declared)], [], "programs of users need these members");
  assert.deepEqual([...declared.difference(recorded)], [], "record these members if they are meant to be public");
});
