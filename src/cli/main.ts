import { runCliAndExit } from './run-process.ts';

void runCliAndExit();
