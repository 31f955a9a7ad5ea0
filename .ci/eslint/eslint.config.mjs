import js from "@eslint/js";
import globals from "globals";

// The console's files are modules for a browser. All others are scripts for Node.js.
const served = ["**/src/main/resources/**"];

export default [
    js.configs.recommended,
    { files: served, languageOptions: { globals: globals.browser } },
    { ignores: served, languageOptions: { globals: globals.node } },
    // Without this entry ESLint skips a script that has no suffix.
    { files: ["**/!(*.*)"] },
];
