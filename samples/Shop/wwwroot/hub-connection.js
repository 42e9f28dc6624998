// A small client for SignalR's JSON protocol, so that the sample needs neither npm nor a CDN. Your application would use the package
// "@microsoft/signalr" instead, as the README shows.
//
// Like that package, it first negotiates a token, and then opens a WebSocket with it. The proxy sends these two requests to different
// instances, and the second forwards the WebSocket to the first.

const SEPARATOR = "\u001e";
const INVOCATION = 1;
const COMPLETION = 3;
const PING = 6;

// The server closes a connection that has been silent for 30 seconds.
const PING_PERIOD_MS = 15_000;
const RECONNECT_DELAY_MS = 500;

export class HubConnection {
  /** @type {Map<string, { resolve: (result: unknown) => void, reject: (error: Error) => void }>} */
  #calls = new Map();
  #lastCallId = 0;
  /** @type {WebSocket | undefined} */
  #socket;
  #path;
  #handlers;
  #onLost;

  /**
   * Connects to a hub, and reconnects whenever the connection is lost.
   * @param {string} path
   * @param {Record<string, (...args: string[]) => void>} handlers The methods that the server can call.
   * @param {() => void} onLost
   */
  constructor(path, handlers, onLost) {
    this.#path = path;
    this.#handlers = handlers;
    this.#onLost = onLost;
    this.#connect();
    setInterval(() => this.#trySend({ type: PING }), PING_PERIOD_MS);
  }

  /**
   * Calls a method of the hub, and waits for its result.
   * @param {string} target
   * @param {...string} args
   */
  invoke(target, ...args) {
    const invocationId = String(++this.#lastCallId);

    if (!this.#trySend({ type: INVOCATION, invocationId, target, arguments: args })) {
      return Promise.reject(new Error("The chat is not connected."));
    }

    return new Promise((resolve, reject) => this.#calls.set(invocationId, { resolve, reject }));
  }

  async #connect() {
    const token = await this.#negotiate().catch(() => undefined);

    if (!token) {
      this.#reconnect();
      return;
    }

    const query = new URLSearchParams({ id: token });
    this.#socket = new WebSocket(`${location.origin.replace("http", "ws")}${this.#path}?${query}`);
    this.#socket.onopen = () => this.#trySend({ protocol: "json", version: 1 });
    this.#socket.onmessage = (event) => this.#receive(event.data);
    this.#socket.onclose = () => this.#reconnect();
  }

  /** @returns {Promise<string | undefined>} The token of the new connection. */
  async #negotiate() {
    const response = await fetch(`${this.#path}/negotiate?negotiateVersion=1`, { method: "POST" });
    return response.ok ? (await response.json()).connectionToken : undefined;
  }

  #reconnect() {
    for (const call of this.#calls.values()) {
      call.reject(new Error("The connection was lost."));
    }

    this.#calls.clear();
    this.#onLost();

    // The random part keeps the clients of a stopped instance from all returning at once.
    setTimeout(() => this.#connect(), RECONNECT_DELAY_MS * (1 + Math.random()));
  }

  /** @param {string} data Messages that each end with the separator. */
  #receive(data) {
    for (const text of data.split(SEPARATOR).slice(0, -1)) {
      const message = JSON.parse(text);

      if (message.type === INVOCATION) {
        this.#handlers[message.target]?.(...message.arguments);
      } else if (message.type === COMPLETION) {
        this.#complete(message);
      }
    }
  }

  /** @param {{ invocationId: string, result?: unknown, error?: string }} completion */
  #complete({ invocationId, result, error }) {
    const call = this.#calls.get(invocationId);
    this.#calls.delete(invocationId);

    if (error) {
      call?.reject(new Error(error));
    } else {
      call?.resolve(result);
    }
  }

  /** @param {object} message */
  #trySend(message) {
    if (this.#socket?.readyState !== WebSocket.OPEN) {
      return false;
    }

    this.#socket.send(JSON.stringify(message) + SEPARATOR);
    return true;
  }
}
