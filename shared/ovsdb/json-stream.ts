/**
 * The limits of one message: its characters, and its nesting depth of objects and arrays. Messages of OVSDB have about
 * ten levels.
 */
const limits = { length: 64 * 1024 * 1024, depth: 100 };

const backslash = 0x5c;
const quote = 0x22;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const openBracket = 0x5b;
const closeBracket = 0x5d;

/**
 * Splits a stream of concatenated JSON objects by counting the braces outside strings. OVSDB and the unixctl sockets of
 * Open vSwitch send their messages like this, without a delimiter (RFC 7047 section 4). `push` returns the objects that
 * are complete.
 * @throws SyntaxError if a complete object is not valid JSON; RangeError as soon as one has more than 64 MiB or 100
 *   levels
 */
export class JsonStream {
  #pending = '';
  #openObjects = 0;
  #openArrays = 0;
  #inString = false;
  #escaped = false;

  push(text: string): unknown[] {
    const values: unknown[] = [];
    let start = 0;
    // Scan only the new text. Indexing into the pending text would copy all of it for each new piece.
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (this.#inString) {
        if (this.#escaped) this.#escaped = false;
        else if (code === backslash) this.#escaped = true;
        else if (code === quote) this.#inString = false;
      } else if (code === quote) this.#inString = true;
      else if (code === openBrace) this.#openObjects++;
      else if (code === openBracket) this.#openArrays++;
      else if (code === closeBracket) this.#openArrays--;
      else if (code === closeBrace) {
        this.#openObjects--;
        if (this.#openObjects === 0) {
          this.#append(text.slice(start, i + 1));
          values.push(JSON.parse(this.#pending));
          this.#pending = '';
          start = i + 1;
        }
      }
      if (this.#openObjects + this.#openArrays > limits.depth)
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
