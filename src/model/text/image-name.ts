/** Whether a container engine could take the text for the name of an image. */
export function isImageName(text: string): boolean {
  return /^[\w[][\w.:/@[\]-]*$/.test(text);
}
