/**
 * Tests of the console in a real Chromium, which are tagged {@code browser}. {@code .ci/browser}
 * runs them, and docs/internals/claims.md describes them.
 */
package dev.kvorum.kvnode.console;
