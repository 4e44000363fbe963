/** Prepares a page that `pageOf` in checker/diagram wrote. Returns its data, and an element that fills the window. */
export function wholePage<Data>(): { readonly data: Data; readonly element: HTMLElement } {
  const element = document.body.appendChild(document.createElement('main'));
  document.body.style.margin = '0';
  element.style.height = '100dvh';
  return { data: JSON.parse(document.getElementById('data')?.textContent ?? '') as Data, element };
}
