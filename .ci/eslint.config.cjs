// Rules for the JavaScript files that `.ci/lint` selects.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { files: ["explorer/**/*.js"], languageOptions: { globals: globals.browser } },
  { ignores: ["explorer/**", "browser/**"], languageOptions: { globals: globals.node } },
];
