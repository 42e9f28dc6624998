// Requests to the server, with the control token if the dashboard has one.

import { askForToken, currentToken } from "./token.js";

/**
 * Sends a request. If the server demands the token, asks the reader for it and sends the request again.
 * @param {string} path
 * @param {RequestInit} [request]
 * @param {() => void} [onAsking] Called before the reader is asked.
 * @returns {Promise<Response>}
 */
export async function send(path, request = {}, onAsking = undefined) {
  for (;;) {
    const token = currentToken();
    const headers = new Headers(request.headers);
    if (token) headers.set("Authorization", `Bearer ${token}`);

    const response = await fetch(path, { ...request, headers });
    if (!response.headers.get("WWW-Authenticate")?.includes('Bearer realm="swim"')) return response;
    if (token !== currentToken()) continue;

    // Without the token for an action the reader can still read, so only an action offers to cancel.
    onAsking?.();
    if (!(await askForToken(request.method === "POST"))) return response;
  }
}

/**
 * Posts a request that needs the right to control the dashboard.
 * @param {string} path
 */
export const control = (path) => send(path, { method: "POST", headers: { "X-Swim-Control": "1" } });
