/** What a member can share with a friend: a petition, an open activity, or the form for joining. */

/** @import { Card } from "./cards.js" */
import { get, getAll } from "../../api/client.js";
import { createPersonalLinkView } from "../../features/members/personal_link.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { publicPaths } from "../../texts/programme.js";
import { coverTile } from "../../ui/cover.js";
import { html } from "../../ui/html.js";
import { card, itemList } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

const MAX_EACH = 2;

const joining = () => ({ path: publicPaths.join, title: t("friends.join_title"), about: t("friends.join_about") });

const loadPetitions = () =>
  createResource(async () =>
    (await get("/membership/me/petitions", {})).items.map(({ id, title, online, paper }) => ({
      id,
      signatures: online + paper,
      path: `${publicPaths.petition}/${id}`,
      title,
      about: t("friends.petition"),
    })),
  );

const loadActivities = () =>
  createResource(async () =>
    (await getAll("/campaign/me/activities", {})).flatMap(({ public_path: path, title, starts_at }) =>
      path ? [{ path, title, about: capitalise(formatLongDay(starts_at)) }] : [],
    ),
  );

/** Returns the function that gives the first page's row for sharing: the newest petition, or else joining. */
export function createShareRowBuilder() {
  const renderShare = createPersonalLinkView();
  const petitions = loadPetitions();
  return () => {
    const [petition] = petitions.value ?? [];
    return {
      leading: petition ? coverTile(petition.id, "pen-line") : coverTile("", "user-plus"),
      title: petition?.title ?? t("friends.title"),
      description: petition ? t("friends.signed", { count: petition.signatures }) : t("friends.to_join"),
      trailing: renderShare(t("friends.share"), petition ?? joining()),
    };
  };
}

/**
 * Everything to share.
 * @returns {Card}
 */
export function createFriendsCard() {
  const renderShare = createPersonalLinkView();
  const lists = [loadPetitions(), loadActivities()];
  return () => {
    const pages = [...lists.flatMap(({ value }) => value?.slice(0, MAX_EACH) ?? []), joining()];
    const list = itemList(
      pages.map((page) => ({
        title: page.title,
        description: page.about,
        trailing: renderShare(t("friends.share"), page),
      })),
    );
    return card({ title: t("friends.title") }, html`${list}<p class="soft">${t("friends.about")}</p>`);
  };
}
