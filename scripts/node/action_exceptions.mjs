/** The exceptions to the rules that `actions.mjs` checks. A key is the start of a name, and its value is the reason. */

/** The actions that may write more than once to one service. */
export const MAY_WRITE_TWICE = {};

/** The places whose writes belong to no action. */
export const NO_ACTION = {};
