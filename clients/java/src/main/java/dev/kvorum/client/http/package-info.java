/**
 * HTTP/1.1 to nodes. Every failure says whether anything was sent. This package is internal: its
 * API may change.
 *
 * <p>It is a small client of our own, because a call must know for certain that nothing was sent
 * before it tries another node, and the JDK's clients don't say that. It is made for Kvorum nodes
 * and the proxies before them, not for the web: HTTP/1.1, no redirects, no cookies.
 *
 * <p>{@link dev.kvorum.client.http.AnswerJudge} decides for all verbs whether an answer is a node's
 * success. Requests are sent, and repeated, by {@link dev.kvorum.client.call.Transport}. Callers
 * get a success or an exception, and never see a status alone.
 *
 * <p>The calling thread does all the work; a connection belongs to one thread at a time. Of
 * Jackson, only {@code jackson-core} may be used here.
 */
package dev.kvorum.client.http;
