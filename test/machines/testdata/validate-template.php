<?php
// Checks a template, as JSON on the standard input, with the import validator of the Zabbix frontend in $argv[1].
chdir($argv[1]);
foreach (['defines', 'gettextwrapper', 'func', 'validate'] as $name) require_once "include/$name.inc.php";
$classes = [];
foreach (new RecursiveIteratorIterator(new RecursiveDirectoryIterator('include/classes')) as $file) {
    $classes[$file->getBasename('.php')] = $file->getPathname();
}
spl_autoload_register(fn ($name) => isset($classes[$name]) && require_once $classes[$name]);

$template = json_decode(stream_get_contents(STDIN), true);
(new CXmlValidator(new CImportValidatorFactory('json'), 'json'))->setStrict(true)->validate($template, '/');
foreach ($template['zabbix_export']['templates'][0]['items'] as $item) {
    foreach ($item['triggers'] ?? [] as $trigger) {
        $parser = new CExpressionParser();
        if ($parser->parse($trigger['expression']) != CParser::PARSE_SUCCESS) throw new Exception($parser->getError());
    }
}
echo 'valid';
