/** Saves a text or an image as a file. The browser or the desktop app decides where, or asks the user. */
export function saveAsDownload(fileName: string, content: string | Blob, mimeType: string): void {
  const objectUrl = URL.createObjectURL(new Blob([content], { type: mimeType }));
  const link = document.createElement('a');
  link.href = objectUrl;
  link.download = fileName;
  link.click();
  URL.revokeObjectURL(objectUrl);
}
