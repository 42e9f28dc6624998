// Where the modules are: in the folders of tla/, one for each subject. No two modules have one name.

"use strict";

const fs = require("node:fs");
const path = require("node:path");

const HOME = path.dirname(__dirname);

/**
 * The file of each module, by the module's name.
 * @returns {Map<string, string>}
 */
function moduleFiles() {
  const folders = fs.readdirSync(HOME, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const files = folders.flatMap(({ name }) =>
    fs.readdirSync(path.join(HOME, name)).map((file) => path.join(HOME, name, file)),
  );
  return new Map(files.filter((file) => file.endsWith(".tla")).map((file) => [path.basename(file, ".tla"), file]));
}

module.exports = { moduleFiles };
