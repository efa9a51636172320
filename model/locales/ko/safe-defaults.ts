/** API keys, private files, and the limits on cost and on the size of input. */
export const safeDefaultTexts: Readonly<Record<string, string>> = {
  '{0} is sent no API key, because {1} is not set': '{1}이(가) 설정되지 않아 {0}에 API 키를 보내지 않습니다',
  'if the server needs a key, set {0}, llm.apiKeyEnv or llm.apiKeyFile':
    '서버에 키가 필요하면 {0}, llm.apiKeyEnv 또는 llm.apiKeyFile을 설정하세요',
  'names the topic of an example, which anybody can read; use a random one, such as the output of openssl rand -hex 16':
    '누구나 읽을 수 있는 예제의 토픽입니다; openssl rand -hex 16의 출력 같은 무작위 토픽을 사용하세요',
};
