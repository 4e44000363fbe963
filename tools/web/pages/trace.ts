/** The script of a self-contained page with one run. */
import { unpackDiagram } from '../../../checker/diagram/packing.ts';
import type { PackedDiagram } from '../../../checker/diagram/packing.ts';
import { showTrace } from '../view/trace-view.tsx';
import { wholePage } from './page.ts';

const { data, element } = wholePage<PackedDiagram>();
document.title = data.title;
showTrace(element, unpackDiagram(data));
element.querySelector<HTMLElement>('[role=listbox]')?.focus();
