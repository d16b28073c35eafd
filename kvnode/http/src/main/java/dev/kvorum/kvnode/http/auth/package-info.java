/**
 * Finds the user of a request, checks the user's rights, and refuses web pages of other sites. It
 * runs on the thread of the request.
 */
package dev.kvorum.kvnode.http.auth;
