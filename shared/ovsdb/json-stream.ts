/**
 * The limits of one message: its characters, and its nesting depth of objects and arrays. Messages of OVSDB have about
 * ten levels.
 */
const limits = { length: 64 * 1024 * 1024, depth: 100 };

/**
 * Splits concatenated JSON objects without delimiter, the framing of OVSDB and of OVS's unixctl sockets (RFC 7047
 * section 4: JSON-RPC 1.0 over a stream), by counting braces outside strings. `push` returns the objects that are
 * complete.
 * @throws SyntaxError if a complete object is not valid JSON; RangeError as soon as one has more than 64 MiB or 100
 *   levels
 */
export class JsonStream {
  #pending = '';
  #depth = 0;
  #arrays = 0;
  #inString = false;
  #escaped = false;

  push(text: string): unknown[] {
    const values: unknown[] = [];
    let start = 0;
    // Scan only the new text. Indexing into the pending text would copy all of it for each new piece.
    for (let i = 0; i < text.length; i++) {
      const c = text.charCodeAt(i);
      if (this.#inString) {
        if (this.#escaped) this.#escaped = false;
        else if (c === 0x5c) this.#escaped = true;
        else if (c === 0x22) this.#inString = false;
      } else if (c === 0x22) this.#inString = true;
      else if (c === 0x7b) this.#depth++;
      else if (c === 0x5b) this.#arrays++;
      else if (c === 0x5d) this.#arrays--;
      else if (c === 0x7d && --this.#depth === 0) {
        this.#append(text.slice(start, i + 1));
        values.push(JSON.parse(this.#pending));
        this.#pending = '';
        start = i + 1;
      }
      if (this.#depth + this.#arrays > limits.depth)
        throw new RangeError(`a message with more than ${limits.depth} levels`);
    }
    this.#append(text.slice(start));
    return values;
  }

  #append(piece: string): void {
    if (this.#pending.length + piece.length > limits.length)
      throw new RangeError(`a message of more than ${limits.length / 1024 / 1024} MiB`);
    this.#pending += piece;
  }
}
