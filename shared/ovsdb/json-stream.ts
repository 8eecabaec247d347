const maxMessageLength = 64 * 1024 * 1024;
/** OVSDB messages nest about ten levels deep. */
const maxNestingDepth = 100;

const backslash = 0x5c;
const quote = 0x22;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const openBracket = 0x5b;
const closeBracket = 0x5d;

/**
 * Splits a stream of concatenated JSON objects by counting the braces outside strings. OVSDB and the unixctl sockets of
 * Open vSwitch send their messages like this, without a delimiter (RFC 7047 section 4).
 */
export class JsonStream {
  #incompleteMessage = '';
  #openObjects = 0;
  #openArrays = 0;
  #isInString = false;
  #isAfterBackslash = false;

  /**
   * Adds the next piece of the stream, and returns the objects that it completes.
   * @throws SyntaxError if a complete object is not valid JSON; RangeError as soon as one is too long or too deep
   */
  push(text: string): unknown[] {
    const values: unknown[] = [];
    let messageStart = 0;
    // Scan only the new text. Indexing into the pending text would copy all of it for each new piece.
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (this.#isInString) {
        if (this.#isAfterBackslash) this.#isAfterBackslash = false;
        else if (code === backslash) this.#isAfterBackslash = true;
        else if (code === quote) this.#isInString = false;
      } else if (code === quote) this.#isInString = true;
      else if (code === openBrace) this.#openObjects++;
      else if (code === openBracket) this.#openArrays++;
      else if (code === closeBracket) this.#openArrays--;
      else if (code === closeBrace) {
        this.#openObjects--;
        if (this.#openObjects === 0) {
          this.#append(text.slice(messageStart, i + 1));
          values.push(JSON.parse(this.#incompleteMessage));
          this.#incompleteMessage = '';
          messageStart = i + 1;
        }
      }
      if (this.#openObjects + this.#openArrays > maxNestingDepth)
        throw new RangeError(`a message with more than ${maxNestingDepth} levels`);
    }
    this.#append(text.slice(messageStart));
    return values;
  }

  #append(piece: string): void {
    if (this.#incompleteMessage.length + piece.length > maxMessageLength)
      throw new RangeError(`a message of more than ${maxMessageLength / 1024 / 1024} MiB`);
    this.#incompleteMessage += piece;
  }
}
