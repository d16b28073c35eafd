import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { KvorumError, warn } from "./errors.ts";
import { now } from "./time.ts";

const RELOAD_INTERVAL_MS = 10_000;

/** A token ends with the CRC-32 of what precedes it. */
const TOKEN = /(kvt_\w{78})([0-9a-f]{8})/;

/** A token or the CAs. It follows its file, and keeps the last content while the file is unusable. */
export class Credential {
  readonly #file: string | undefined;
  readonly #parse: (text: string) => string;
  #value: string | undefined;
  #readAt = now();
  #hasWarned = false;

  constructor(name: string, file: string | undefined, text: string | undefined, parse: (text: string) => string) {
    this.#file = file;
    this.#parse = parse;
    try {
      if (file && TOKEN.test(file)) throw new Error("a token was given in place of the name of a file");
      this.#value = file ? parse(readFileSync(file, "utf8")) : text ? parse(text) : undefined;
    } catch (error) {
      throw new KvorumError("rejected", `${name} is unusable: ${String(error)}`);
    }
  }

  get(maxAgeMs = RELOAD_INTERVAL_MS): string | undefined {
    if (this.#file && now() - this.#readAt >= maxAgeMs) {
      this.#readAt = now();
      try {
        this.#value = this.#parse(readFileSync(this.#file, "utf8"));
        this.#hasWarned = false;
      } catch (error) {
        if (!this.#hasWarned) warn(`${this.#file} is unusable, and its last content stays in use: ${String(error)}`);
        this.#hasWarned = true;
      }
    }
    return this.#value;
  }
}

/** Allows UTF-16, and text such as the header's name around the token. */
export function parseToken(text: string): string {
  const [token, body = "", checksum = ""] = TOKEN.exec(text.replaceAll("\0", "")) ?? [];
  if (!token || Number.parseInt(checksum, 16) !== crc32(body)) {
    throw new Error("it has no whole token, which begins with kvt_ and has 90 characters");
  }
  return token;
}

/** Allows UTF-16, and text around the certificates. Node.js would skip a damaged one without a word. */
export function parseCertificates(text: string): string {
  const blocks = text.replaceAll("\0", "").match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (!blocks) throw new Error("it has no certificate in PEM");
  return blocks.map((block) => new X509Certificate(block).toString()).join("");
}
