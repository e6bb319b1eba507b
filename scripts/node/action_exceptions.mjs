/** The exceptions to the rules that `actions.mjs` checks. A key is the start of a name, and its value is the reason. */

/** The actions that may write more than once to one service. */
export const MAY_WRITE_TWICE = {
  "screens/members/import/upload:uploadForm": "A file is uploaded in parts, and changes nothing until it is applied.",
  "screens/me/sign_ins:createPasskeysCard": "The device must sign the server's challenge between the two requests.",
};

/** The places whose writes belong to no action. */
export const NO_ACTION = {
  "api/passkeys:signInWithPasskey": "A challenge can be signed only once, so a second attempt begins with a new one.",
  "demo/roles:signIn": "As the sign-in page.",
  "demo/events/": "The page shows what a system sends, with its own token, and offers to send a request again.",
  "screens/sign_in/": "A lost response loses the session's cookie too, so the person must prove anew who she is.",
  "canvass/deliveries:": "The phone's stored queue repeats each report until it is answered.",
  "canvass/link:fetchLink": "It only reads. The phone's pages are too small to load the client that has `lookUp`.",
  "screens/volunteer/area:": "The phone keeps its request for an area, and its area, until the server has answered.",
  "screens/volunteer/menu:": "Signing out and asking for a pairing code have no input, and can simply be done again.",
  "screens/volunteer/proposal:": "The phone's page has no `Form`. A retry has the same id, and says if the first stands.",
};

/** The whole paths that `lookUp` may call, although they don't end in `/search`, `/lookup` or `/preview`. */
export const MAY_LOOK_UP = {
  "/access/connections/{name}/webhook/test": "It sends a test event, and stores nothing.",
  "/access/consultation-links/token": "It exchanges one token for another.",
  "/campaign/uploads": "An upload is only kept for reading, and expires by itself.",
  "/campaign/uploads/{upload_id}/parts": "As the upload.",
  "/campaign/uploads/{upload_id}/table": "It reads the upload.",
  "/mail/audience": "It counts the recipients.",
  "/mail/mailings/test": "It mails only the sender, who asks for each copy.",
  "/metrics/targets/{key}/{year}/{unit}/break-down": "With `preview`, it only calculates.",
};
