/** Why the list of members is read. */

/** People can read these in their access log, so they are Swedish in both languages. */
export const PURPOSES = {
  list: "Medlemslista",
  search: "Sökning i medlemsregistret",
  export: "Export av medlemslista",
};
