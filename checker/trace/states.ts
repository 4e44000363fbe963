export { sameState } from '../model/index.ts';
