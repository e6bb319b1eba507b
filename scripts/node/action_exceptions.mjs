/** The exceptions to the rules that `actions.mjs` checks. A key is the start of a name, and its value is the reason. */

/** The actions that may write more than once to one service. */
export const MAY_WRITE_TWICE = {
  "screens/members/import/upload:uploadForm": "A file is uploaded in parts, and changes nothing until it is applied.",
  "screens/me/sign_ins:createPasskeysCard": "The device must sign the server's challenge between the two requests.",
};

/** The places whose writes belong to no action. */
export const NO_ACTION = {};
