/** Makes "Try again" on a page that has not loaded keep the URL's fragment, which can hold a token. */

addEventListener("click", (event) => {
  if (!(event.target instanceof Element && event.target.matches(".not-loaded a"))) return;
  event.preventDefault();
  location.reload();
});
