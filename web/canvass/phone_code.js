/**
 * What tells a volunteer's phone from the others, for officers and on the phone itself.
 * @param {string} subject
 */
export const phoneCode = (subject) => subject.slice(-4).toUpperCase();
