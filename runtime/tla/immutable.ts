/** The only import of the library that provides persistent sequences. */
export { List } from 'immutable';
