export function byId<T extends HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

/** Creates an element with these properties and children. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

const leastPane = 60;
const keyStep = 24;

/**
 * Lets the pointer and the arrow keys resize the element before a separator. The size goes to the parent's property
 * `--NAME-width` or `--NAME-height`, by the separator's shape. A double click resets it. Returns a function that ends this.
 */
export function splitAt(separator: HTMLElement, name: string): () => void {
  const parent = separator.parentElement as HTMLElement;
  const isUpright = (): boolean => separator.offsetHeight > separator.offsetWidth;
  const property = (): string => `--${name}-${isUpright() ? 'width' : 'height'}`;
  const sizeOf = (box: Element | null): number =>
    box?.getBoundingClientRect()[isUpright() ? 'width' : 'height'] ?? 0;
  const describe = (): void => {
    separator.ariaOrientation = isUpright() ? 'vertical' : 'horizontal';
    separator.ariaValueNow = String(
      Math.round((100 * sizeOf(separator.previousElementSibling)) / sizeOf(parent)) || 0,
    );
  };
  const resize = (size: number): void => {
    const pixels = Math.max(leastPane, size);
    // A width is a share, so that a narrower window shrinks both panes.
    parent.style.setProperty(property(), isUpright() ? `${(100 * pixels) / sizeOf(parent)}%` : `${pixels}px`);
    describe();
  };
  const along = ({ clientX, clientY }: PointerEvent): number => (isUpright() ? clientX : clientY);
  let grip = 0;
  Object.assign(separator, { role: 'separator', tabIndex: 0 });
  separator.onpointerdown = (event) => {
    event.preventDefault();
    separator.setPointerCapture(event.pointerId);
    grip = sizeOf(separator.previousElementSibling) - along(event);
  };
  separator.onpointermove = (event) => {
    if (separator.hasPointerCapture(event.pointerId)) resize(grip + along(event));
  };
  separator.onkeydown = (event) => {
    const direction = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 }[event.key];
    if (direction === undefined) return;
    event.preventDefault();
    resize(sizeOf(separator.previousElementSibling) + direction * keyStep);
  };
  separator.ondblclick = () => {
    parent.style.removeProperty(property());
    describe();
  };
  const observer = new ResizeObserver(describe);
  observer.observe(parent);
  return () => observer.disconnect();
}
