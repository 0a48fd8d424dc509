import { describeAdoption, describeUpgrade, describeWebServer } from './readme-steps.ts';

describeAdoption();
describeUpgrade();
describeWebServer();
