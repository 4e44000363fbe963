import { clearRegisters } from '../runtime/tla/modules/tlc.ts';

// Runs before each test file that shares its modules with others.
clearRegisters();
