/** Chooses the line breaks of generated code and printed specs. document.ts describes text, and render.ts lays it out. */
export * from './document.ts';
export * from './render.ts';
