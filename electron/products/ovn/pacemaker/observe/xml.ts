import { DOMParser, type Element } from '@xmldom/xmldom';
import { LabError } from '../../../../../shared/errors.ts';

/**
 * Parses the XML output of one of Pacemaker's tools, and returns its root element.
 * @throws LabError 'source/unreadable' if the text is not XML, or has a different root
 */
export function parsePacemakerXml(text: string, root: string): Element {
  try {
    const element = new DOMParser({ onError: () => {} }).parseFromString(text, 'text/xml').documentElement;
    if (element?.tagName === root) return element;
    throw new Error(`<${element?.tagName ?? ''}> instead of <${root}>`);
  } catch (cause) {
    throw new LabError('source/unreadable', `Pacemaker's XML cannot be read: ${text.trim().slice(0, 200)}`, { cause });
  }
}

/** Returns the child elements with this name, in order. */
export function xmlChildren(parent: Element | null, name: string): readonly Element[] {
  return Array.from(parent?.childNodes ?? []).filter((node): node is Element => node.nodeName === name);
}

/** Returns the first child element with this name, or null. */
export function xmlChild(parent: Element | null, name: string): Element | null {
  return xmlChildren(parent, name)[0] ?? null;
}

/** Returns all elements with this name at any depth, in order. */
export const xmlDescendants = (parent: Element | null, name: string): readonly Element[] =>
  Array.from(parent?.getElementsByTagName(name) ?? []);

/** Returns the value of an attribute, or `''` if it is missing. */
export const xmlAttribute = (element: Element | null, name: string): string => element?.getAttribute(name) ?? '';

/**
 * Whether Pacemaker reads this value of the configuration as true. Case does not matter (lib/common/strings.c,
 * `crm_str_to_boolean`).
 */
export const isTrueValue = (value: string): boolean => ['true', 'on', 'yes', 'y', '1'].includes(value.toLowerCase());

/** Whether an attribute is `true`. Pacemaker's tools print no other word for it. */
export const isXmlAttributeTrue = (element: Element | null, name: string): boolean =>
  xmlAttribute(element, name) === 'true';
