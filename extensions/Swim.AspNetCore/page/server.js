// Requests to the server, with the control token if the dashboard has one.

import { askForToken, confirmToken, currentToken } from "./token.js";

const pollPeriod = 1_000;
const longestRequest = 30_000;

// Behind a load balancer, most polls reach an instance that does not have the action.
const maxMisses = 60;

// An instance that does not have the action answers 404, and a proxy answers the others while an instance is away.
const missStatuses = [404, 502, 503, 504];

/** A request has got no answer from the dashboard, so it may or may not have taken effect. */
export class NoAnswer extends Error {}

/** @param {Response} response */
const asksForToken = (response) => response.headers.get("WWW-Authenticate")?.includes('Bearer realm="swim"');

/**
 * Sends a request. If the server demands the token, asks the reader for it and sends the request again.
 * @param {string} path
 * @param {RequestInit} [request]
 * @param {() => void} [onAsking] Called before the reader is asked.
 * @returns {Promise<Response>}
 */
export async function send(path, request = {}, onAsking = undefined) {
  for (let wasRefused = false; ; wasRefused = true) {
    const token = currentToken();
    const headers = new Headers(request.headers);
    if (token) headers.set("Authorization", `Bearer ${token}`);

    const response = await fetch(path, { signal: AbortSignal.timeout(longestRequest), ...request, headers }).catch(() => {
      throw new NoAnswer("the dashboard does not answer");
    });

    if (!asksForToken(response)) {
      if (wasRefused) confirmToken(token);
      return response;
    }

    if (token !== currentToken()) continue;

    // Without the token for an action the reader can still read, so only an action offers to cancel.
    onAsking?.();
    if (!(await askForToken(request.method === "POST"))) return response;
  }
}

/**
 * Posts a request that needs the right to control the dashboard.
 * @param {string} path
 * @param {Record<string, string>} [headers]
 */
export const control = (path, headers = {}) => send(path, { method: "POST", headers: { ...headers, "X-Swim-Control": "1" } });

/**
 * Parses JSON into objects without a prototype, because users choose keys such as those of tags. A missing key named "constructor" would
 * otherwise have a function as its value.
 * @param {string} text
 * @returns {any}
 */
export const parse = (text) =>
  JSON.parse(text, (_, value) => (value && typeof value === "object" && !Array.isArray(value) ? Object.setPrototypeOf(value, null) : value));

/**
 * Returns the JSON of a response, or throws an error that says in words what is wrong.
 * @param {Response} response
 */
export async function jsonOf(response) {
  // The server's text explains headers, which is no help to someone who has closed the dialog.
  if (asksForToken(response)) throw new Error("this needs the control token");
  const answer = await response.text().then(parse).catch(() => null);
  if (response.ok && answer) return answer;
  if (typeof answer?.error === "string") throw new Error(answer.error);
  if (response.redirected) throw new Error("the request was redirected. Reload the page, as you may have to log in again");
  if (response.ok) throw new NoAnswer("the answer is incomplete, or does not come from the dashboard");
  throw new (response.status >= 500 ? NoAnswer : Error)(`the server answered ${response.status}`);
}

/** @param {unknown} error */
export const reasonOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Carries out an action of a page, and returns its result. A long action is polled, because over HTTP/1.1 a few waiting requests
 * would take all of the browser's connections to the server.
 * @param {string} path
 * @param {() => void} onLasting Called once if the action is still pending at the first poll.
 */
export async function act(path, onLasting) {
  const started = await control(path, { Prefer: "respond-async" });
  const answer = await jsonOf(started);
  if (started.status !== 202) return answer;

  for (let polls = 0, misses = 0; misses < maxMisses; polls++) {
    await new Promise((resolve) => setTimeout(resolve, pollPeriod));
    const response = await control(`actions/${answer.id}`).catch(() => null);
    if (!response || missStatuses.includes(response.status)) misses++;
    else if (response.status === 202) misses = 0;
    else return jsonOf(response);
    if (polls === 0) onLasting();
  }

  throw new NoAnswer("the dashboard that started the action no longer answers");
}
