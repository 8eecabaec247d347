/** Saves a text or an image as a file. The browser or the desktop app decides where, or asks the user. */
export function saveText(fileName: string, text: string | Blob, type: string): void {
  const address = URL.createObjectURL(new Blob([text], { type }));
  const link = document.createElement('a');
  link.href = address;
  link.download = fileName;
  link.click();
  URL.revokeObjectURL(address);
}
