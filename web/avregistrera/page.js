/** The link in a message's footer. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../frame/types.js" */
import { patch, post } from "../api/client.js";
import { ApiError } from "../api/requests.js";
import { linkValue } from "../frame/address.js";
import { loadStyles } from "../frame/drawing.js";
import { html, nothing } from "../parts/html.js";
import { button, card, deadEnd, page } from "../parts/layout.js";
import { load, part } from "../parts/loading.js";
import { act } from "../parts/notice.js";
import { t } from "../texts/text.js";

await loadStyles(new URL("choices.css", import.meta.url));

/** @typedef {Mail["ChoicesResponse"]} Choices */
/** @typedef {Exclude<keyof Choices, "group">} Name */

const MAX_KEY_LENGTH = 100;
const GROUPS = /** @type {const} */ (["mailings", "invitations", "reminders", "questions"]);

/** Returns null if the link is wrong or too old. @param {string} key */
async function read(key) {
  try {
    return key ? await post("/mail/choices/lookup", { body: { key }, token: null }) : null;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return null;
    throw error;
  }
}

/**
 * @param {string} key
 * @param {Name} name
 * @param {boolean} isWanted
 */
function choose(key, name, isWanted) {
  /** @param {boolean} value */
  const save = (value) => patch("/mail/choices", { body: { key, [name]: value }, token: null });
  return act(async () => {
    await save(isWanted);
    const done = t(isWanted ? "choices.turned_on" : "choices.turned_off", { what: t(`choices.what.${name}`) });
    return { done, undo: () => save(!isWanted) };
  });
}

/**
 * A switch that shows what is saved, so it moves only after the server has answered.
 * @param {string} key
 * @param {Choices} choices
 * @param {Name} name
 */
function toggle(key, choices, name) {
  /** @param {Event} event */
  const change = (event) => {
    event.preventDefault();
    choose(key, name, !choices[name]);
  };
  const isOn = name === "calls" ? !choices.calls : choices[name];
  return html`<div class="ds-field">
    <input class="ds-input" id=${name} type="checkbox" role="switch" .checked=${isOn} @click=${change}
      aria-describedby="${name}-about">
    <label class="ds-label" for=${name}>${t(`choices.label.${name}`)}</label>
    <p class="soft" id="${name}-about">${t(`choices.about.${name}`)}</p></div>`;
}

/**
 * @param {string} key
 * @param {Choices} choices
 */
function thisKind(key, { group, ...wanted }) {
  if (!group) return nothing;
  const what = t(`choices.what.${group}`);
  if (!wanted[group]) return html`<p class="ds-alert" data-color="success">${t("choices.is_off", { what })}</p>`;
  const stop = button(t("choices.stop", { what }), () => choose(key, group, false), { variant: "primary" });
  return html`<div class="stop">${stop}</div>`;
}

/**
 * @param {string} key
 * @param {Choices} choices
 */
function content(key, choices) {
  const groups = GROUPS.map((name) => toggle(key, choices, name));
  return html`${thisKind(key, choices)}
    ${card({ title: t("choices.mail") }, html`<div class="switches">${groups}</div><p>${t("choices.always")}</p>`)}
    ${card({ title: t("choices.phone") }, html`<div class="switches">${toggle(key, choices, "calls")}</div>`)}`;
}

/** @type {Screen<PublicContext>} */
export default function unsubscribe() {
  addEventListener("hashchange", () => location.reload());
  const key = linkValue("k")?.slice(0, MAX_KEY_LENGTH) ?? "";
  const choices = load(() => read(key));
  return () => {
    if (choices.value === null)
      return deadEnd(t("choices.bad_link"), t("choices.bad_link_about"), button(t("meet.to_meetings"), "/mot-oss"));
    const view = part(choices, (value) => value && content(key, value));
    return page({ title: t("choices.title"), subtitle: t("choices.subtitle") }, view);
  };
}
